# A whole project as one private Cloud Run service, a public one if it receives webhooks, and the registry for their image (docs/cloud-run.md).

locals {
  services = var.image_tag == null ? 0 : 1
  image    = "${google_artifact_registry_repository.images.registry_uri}/project"
  # The same version as in the pods.
  proxy_image = regex("image: (\\S+/cloud-sql-proxy:\\S+)", file("${path.module}/../../../k8s/workloads/workloads.yaml"))[0]

  lines = regexall("(?m)^[ \\t]*([\\w.-]+)=([^\\r\\n]*)", join("\n", [for name in var.variable_files : file(name)]))
  variables = merge(
    { LOGGING_STRUCTURED_FORMAT_CONSOLE = "logstash", LOGGING_STRUCTURED_JSON_RENAME_LEVEL = "severity" },
    { for line in local.lines : line[0] => line[1] },
  )

  webhook_secrets = { for name, secret in var.secrets : name => secret if can(regex("TWINBOX_RECEIVE_(OLD_)?SECRET$", name)) }

  private = {
    name        = "twinbox"
    is_public   = false
    port        = 8080
    account     = var.account
    without     = distinct(concat(var.without, var.webhooks == null ? [] : ["receive"]))
    connections = var.connections
    variables   = local.variables
    secrets     = { for name, secret in var.secrets : name => secret if !contains(keys(local.webhook_secrets), name) }
  }

  public = [
    for webhooks in var.webhooks[*] : {
      name      = "twinbox-receive"
      is_public = true
      # Cloud Run forwards requests only to this port, so nobody reaches Hawtio on 8080.
      port    = 8081
      account = webhooks.account
      without = distinct(concat(["produce", "dispatch", "consume", "maintain", "reconcile"], var.without))
      # The fewest that serve accepts, because the private service may use 90 of the instance's 100 during a rollout.
      connections = 3 * length(webhooks.topics)
      # Without the console's login, whose settings can refer to secrets that this service lacks.
      variables = merge(
        { for name, value in local.variables : name => value if !can(regex("(?i)^(spring.security|twinbox.operate)", name)) },
        { TWINBOX_MIGRATIONS = "wait" },
      )
      secrets = local.webhook_secrets
    } if !contains(var.without, "receive")
  ]

  service = concat([local.private], local.public)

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
  for_each = toset(values(local.private.secrets)[*].secret)

  project   = var.project
  secret_id = each.key
  role      = "roles/secretmanager.secretAccessor"
  member    = "serviceAccount:${var.account}"

  depends_on = [google_project_service.api]
}

resource "google_secret_manager_secret_iam_member" "receive" {
  for_each = toset(flatten([for service in local.public : values(service.secrets)[*].secret]))

  project   = var.project
  secret_id = each.key
  role      = "roles/secretmanager.secretAccessor"
  member    = "serviceAccount:${var.webhooks.account}"

  depends_on = [google_project_service.api]
}

resource "google_cloud_run_v2_service" "this" {
  count = local.services * length(local.service)

  project  = var.project
  location = var.region
  name     = local.service[count.index].name
  # Unlike a role for allUsers, this also works in an organisation that restricts sharing to its domain.
  invoker_iam_disabled = local.service[count.index].is_public ? true : null
  # It holds no data, and Terraform must replace a service whose first start has failed.
  deletion_protection = false

  scaling {
    min_instance_count = 1
    max_instance_count = 1
  }

  template {
    service_account       = local.service[count.index].account
    execution_environment = "EXECUTION_ENVIRONMENT_GEN2"

    containers {
      name       = "twinbox"
      image      = "${local.image}:${var.image_tag}"
      depends_on = ["cloud-sql-proxy"]
      args = compact([
        "serve", "/etc/twinbox/project",
        length(local.service[count.index].without) > 0 ? "--without=${join(",", local.service[count.index].without)}" : "",
        local.service[count.index].connections == null ? "" : "--connections=${local.service[count.index].connections}",
      ])

      ports { container_port = local.service[count.index].port }

      resources {
        limits            = { cpu = "1", memory = var.memory }
        cpu_idle          = false
        startup_cpu_boost = true
      }

      dynamic "env" {
        for_each = merge(
          local.service[count.index].variables,
          { SPRING_DATASOURCE_USERNAME = trimsuffix(local.service[count.index].account, ".gserviceaccount.com") },
        )
        content {
          name  = env.key
          value = env.value
        }
      }

      dynamic "env" {
        for_each = local.service[count.index].secrets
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
        http_get {
          path = "/actuator/health/readiness"
          port = local.service[count.index].is_public ? 8080 : null
        }
      }

      liveness_probe {
        timeout_seconds   = 5
        failure_threshold = 6
        http_get {
          path = "/actuator/health/liveness"
          port = local.service[count.index].is_public ? 8080 : null
        }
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

  depends_on = [google_secret_manager_secret_iam_member.serve, google_secret_manager_secret_iam_member.receive]

  lifecycle {
    precondition {
      condition     = local.variables.GOOGLE_CLOUD_PROJECT == var.project
      error_message = "environment.properties names another Google project. Replace its lines with those of `terraform output -raw environment`."
    }
    precondition {
      condition     = length(var.alert_emails) > 0
      error_message = "Nobody would learn that the service needs a person. Add an address to alert_emails."
    }
    precondition {
      condition     = length(local.public) == 0 || length(local.webhook_secrets) > 0
      error_message = "A topic receives webhooks, but has no secret. Add it to secrets with its folder's prefix, as in PAYMENTS_TWINBOX_RECEIVE_SECRET."
    }
  }
}

output "image" {
  description = "Where to push the project's image, without a tag."
  value       = local.image
}

output "webhooks_url" {
  description = "Where senders post their webhooks, followed by the topic's name. Null without the public service."
  value       = one([for index, service in google_cloud_run_v2_service.this : "${service.uri}/webhooks/" if local.service[index].is_public])
}
