# What the project needs in Google Cloud. twinbox/deploy/terraform/variables.tf describes the module's inputs.

variable "project" {
  type = string
}

variable "region" {
  type = string
}

module "twinbox" {
  source       = "./twinbox/deploy/terraform"
  project      = var.project
  region       = var.region
  instance     = "twinbox"
  migrate_with = "orders"

  # Each key is the namePrefix of a folder, without its last hyphen.
  topics = {
    orders = {
      datasets = ["shop"]

      reconcile = true
    }
  }

  consumers = {
    orders-billing = {
      topic        = "orders"
      subscription = "orders-billing"
    }
    orders-ledger = {
      topic        = "orders"
      subscription = "orders-ledger"
    }
  }
}

output "environment" {
  value = module.twinbox.environment
}

output "grants" {
  value = module.twinbox.grants
}

output "database_users" {
  value = module.twinbox.database_users
}
