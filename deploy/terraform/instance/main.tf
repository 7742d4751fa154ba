# A Cloud SQL instance for Twinbox. It sets no password for postgres, so Terraform's state has no secret.

variable "project" {
  description = "The id of the Google Cloud project."
  type        = string
}

variable "region" {
  description = "The region of the instance."
  type        = string
}

variable "name" {
  description = "The name of the instance."
  type        = string
}

variable "network" {
  description = "The cluster's VPC network. It needs private services access, which the module cluster sets up. Null for no private address, which can be added later."
  type        = string
  default     = "default"
}

variable "tier" {
  description = "The machine, as db-custom-PROCESSORS-MEGABYTES. A change restarts the instance."
  type        = string
  default     = "db-custom-2-7680"
}

variable "availability_type" {
  description = "REGIONAL adds a standby in another zone, and doubles the price."
  type        = string
  default     = "ZONAL"
}

variable "temp_file_limit_gb" {
  description = "How much disk one session may use to sort and join. Cloud SQL's default is a tenth of the disk's first size."
  type        = number
  default     = 10
}

resource "google_project_service" "sqladmin" {
  project            = var.project
  service            = "sqladmin.googleapis.com"
  disable_on_destroy = false
}

resource "google_sql_database_instance" "this" {
  project             = var.project
  region              = var.region
  name                = var.name
  database_version    = "POSTGRES_18"
  deletion_protection = true

  settings {
    edition                     = "ENTERPRISE"
    tier                        = var.tier
    availability_type           = var.availability_type
    disk_size                   = 50
    disk_autoresize             = true
    deletion_protection_enabled = true

    # Pods use the private address. Without authorized networks, the public one admits only the Auth Proxy.
    ip_configuration {
      ipv4_enabled    = true
      private_network = var.network == null ? null : "projects/${var.project}/global/networks/${var.network}"
    }

    backup_configuration {
      enabled                        = true
      start_time                     = "03:00"
      point_in_time_recovery_enabled = true
    }

    database_flags {
      name  = "cloudsql.iam_authentication"
      value = "on"
    }

    database_flags {
      name  = "temp_file_limit"
      value = floor(var.temp_file_limit_gb * 1024 * 1024)
    }
  }

  depends_on = [google_project_service.sqladmin]

  lifecycle {
    prevent_destroy = true
    # The disk grows by itself, and Terraform would replace the instance to shrink it.
    # An existing instance keeps its version of PostgreSQL until you upgrade it yourself.
    ignore_changes = [settings[0].disk_size, database_version]
  }
}

output "name" {
  description = "The name of the instance, once it exists."
  value       = google_sql_database_instance.this.name
}
