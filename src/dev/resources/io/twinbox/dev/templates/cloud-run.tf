# The whole project as one service. The module's variables.tf describes its inputs.
module "twinbox_cloud_run" {
  source         = "./twinbox/deploy/terraform/cloud-run"
  project        = var.project
  region         = var.region
  account        = module.twinbox.cloud_run_account
  webhooks       = module.twinbox.cloud_run_webhooks
  variable_files = ["./environment.properties", "./settings.properties"]

  # Set the tag after the first apply, when you have pushed an image and run twinbox grant.
  image_tag    = null
  alert_emails = []
  without      = []
  secrets      = {}
}

output "image" {
  value = module.twinbox_cloud_run.image
}

output "webhooks_url" {
  value = module.twinbox_cloud_run.webhooks_url
}
