# A whole project as one Cloud Run service, and the registry for its image (docs/cloud-run.md).

locals {
  services = var.image_tag == null ? 0 : 1
  image    = "${google_artifact_registry_repository.images.registry_uri}/project"
  # The same version as in the pods.
  proxy_image = regex("image: (\\S+/cloud-sql-proxy:\\S+)", file("${path.module}/../../../k8s/workloads/workloads.yaml"))[0]

  options = compact([
    length(var.without) > 0 ? "--without=${join(",", var.without)}" : "",
    var.connections == null ? "" : "--connections=${var.connections}",
  ])

  lines = regexall("(?m)^[ \\t]*([\\w.-]+)=([^\\r\\n]*)", join("\n", [for name in var.variable_files : file(name)]))
  variables = merge(
    { LOGGING_STRUCTURED_FORMAT_CONSOLE = "logstash", LOGGING_STRUCTURED_JSON_RENAME_LEVEL = "severity" },
    { for line in local.lines : line[0] => line[1] },
    { SPRING_DATASOURCE_USERNAME = trimsuffix(var.account, ".gserviceaccount.com") },
  )

  agents = {
    monitoring = { domain = "gcp-sa-monitoring-notification", role = "monitoring.notificationServiceAgent" }
    pubsub     = { domain = "gcp-sa-pubsub", role = "pubsub.serviceAgent" }
  }
}

resource "google_project_service" "api" {
  for_each = toset(["artifactregistry", "monitoring", "pubsub", "run", "secretmanager", "workloadidentity"])

  project            = var.project
  service            = "${each.key}.googleapis.com"
  disable_on_destroy = false
}

data "google_project" "this" {
  project_id = var.project
}

# A new project may not have Google's own accounts yet. If Terraform asks for them, they may lack their usual roles.
resource "google_workload_identity_service_agent" "agent" {
  for_each = local.agents

  parent = "projects/${data.google_project.this.number}/locations/global/serviceProducers/${each.key}.googleapis.com"

  depends_on = [google_project_service.api]
}

resource "google_project_iam_member" "agent" {
  for_each = local.agents

  project = var.project
  role    = "roles/${each.value.role}"
  member  = "serviceAccount:service-${data.google_project.this.number}@${each.value.domain}.iam.gserviceaccount.com"

  depends_on = [google_workload_identity_service_agent.agent]
}

# The module cluster calls its registry twinbox.
resource "google_artifact_registry_repository" "images" {
  project       = var.project
  location      = var.region
  repository_id = "twinbox-serve"
  format        = "DOCKER"

  depends_on = [google_project_service.api]
}

resource "google_secret_manager_secret_iam_member" "serve" {
  for_each = toset(values(var.secrets)[*].secret)

  project   = var.project
  secret_id = each.key
  role      = "roles/secretmanager.secretAccessor"
  member    = "serviceAccount:${var.account}"

  depends_on = [google_project_service.api]
}

resource "google_cloud_run_v2_service" "this" {
  count = local.services

  project  = var.project
  location = var.region
  name     = "twinbox"
  # It holds no data, and Terraform must replace a service whose first start has failed.
  deletion_protection = false

  scaling {
    min_instance_count = 1
    max_instance_count = 1
  }

  template {
    service_account       = var.account
    execution_environment = "EXECUTION_ENVIRONMENT_GEN2"

    containers {
      name       = "twinbox"
      image      = "${local.image}:${var.image_tag}"
      args       = concat(["serve", "/etc/twinbox/project"], local.options)
      depends_on = ["cloud-sql-proxy"]

      ports { container_port = 8080 }

      resources {
        limits            = { cpu = "1", memory = var.memory }
        cpu_idle          = false
        startup_cpu_boost = true
      }

      dynamic "env" {
        for_each = local.variables
        content {
          name  = env.key
          value = env.value
        }
      }

      dynamic "env" {
        for_each = var.secrets
        content {
          name = env.key
          value_source {
            secret_key_ref {
              secret  = env.value.secret
              version = env.value.version
            }
          }
        }
      }

      # A revision that is not ready does not replace the old one. Cloud Run waits for at most 240 seconds.
      startup_probe {
        period_seconds    = 5
        timeout_seconds   = 4
        failure_threshold = 48
        http_get { path = "/actuator/health/readiness" }
      }

      liveness_probe {
        timeout_seconds   = 5
        failure_threshold = 6
        http_get { path = "/actuator/health/liveness" }
      }
    }

    containers {
      name  = "cloud-sql-proxy"
      image = local.proxy_image
      args = [
        "--auto-iam-authn", "--structured-logs", "--health-check", "--http-address=0.0.0.0",
        # Twinbox needs the database while it stops, to record the responses to its last calls.
        "--min-sigterm-delay=10s",
        local.variables.CLOUD_SQL_INSTANCE,
      ]

      resources {
        limits   = { cpu = "250m", memory = "256Mi" }
        cpu_idle = false
      }

      startup_probe {
        period_seconds    = 2
        failure_threshold = 30
        http_get {
          path = "/startup"
          port = 9090
        }
      }
    }
  }

  depends_on = [google_secret_manager_secret_iam_member.serve]

  lifecycle {
    precondition {
      condition     = local.variables.GOOGLE_CLOUD_PROJECT == var.project
      error_message = "environment.properties names another Google project. Replace its lines with those of `terraform output -raw environment`."
    }
    precondition {
      condition     = length(var.alert_emails) > 0
      error_message = "Nobody would learn that the service needs a person. Add an address to alert_emails."
    }
  }
}

output "image" {
  description = "Where to push the project's image, without a tag."
  value       = local.image
}
