# The cluster and the registry. The module's main.tf describes its inputs.
module "twinbox_cluster" {
  source  = "./twinbox/deploy/terraform/cluster"
  project = var.project
  region  = var.region

  # newName in kustomization.yaml begins with this location. Changing it after the first apply deletes the images.
  registry_location = "europe"
}
