variable "project" {
  type = string
}

variable "region" {
  type = string
}

module "twinbox" {
  source       = "../../../deploy/terraform"
  project      = var.project
  region       = var.region
  instance     = "twinbox"
  migrate_with = "orders"

  topics = {
    orders   = {}
    payments = { receive = true }
    stock    = {}
  }

  consumers = {
    orders-billing   = { topic = "orders", reconcile = true }
    orders-warehouse = { topic = "orders" }
    payments-ledger  = { topic = "payments" }
    stock-purchasing = { topic = "stock" }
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
