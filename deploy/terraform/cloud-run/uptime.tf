# An email when the service is down or needs a person. The service is not public, so the check logs in.

resource "google_cloud_run_v2_service_iam_member" "uptime" {
  count = local.services

  project  = var.project
  location = var.region
  name     = google_cloud_run_v2_service.this[0].name
  role     = "roles/run.invoker"
  member   = google_project_iam_member.agent["monitoring"].member
}

resource "google_monitoring_uptime_check_config" "attention" {
  count = local.services

  project      = var.project
  display_name = "twinbox"
  period       = "60s"
  timeout      = "10s"

  monitored_resource {
    type   = "cloud_run_revision"
    labels = { project_id = var.project, location = var.region, service_name = google_cloud_run_v2_service.this[0].name }
  }

  http_check {
    path    = "/actuator/health/attention"
    use_ssl = true
    service_agent_authentication { type = "OIDC_TOKEN" }
  }

  # Google adds labels, for which Terraform would replace the check.
  lifecycle { ignore_changes = [monitored_resource] }
}

resource "google_monitoring_notification_channel" "email" {
  for_each = var.alert_emails

  project      = var.project
  display_name = each.key
  type         = "email"
  labels       = { email_address = each.key }
  # Terraform deletes a channel before it takes the channel out of the policy.
  force_delete = true

  depends_on = [google_project_service.api]
}

resource "google_monitoring_alert_policy" "attention" {
  count = local.services

  project               = var.project
  display_name          = "Twinbox is down or needs a person: run twinbox overview"
  combiner              = "OR"
  notification_channels = values(google_monitoring_notification_channel.email)[*].name

  conditions {
    display_name = "The uptime check fails from more than one place"
    condition_threshold {
      filter = join(" AND ", [
        "metric.type=\"monitoring.googleapis.com/uptime_check/check_passed\"",
        "metric.label.check_id=\"${google_monitoring_uptime_check_config.attention[0].uptime_check_id}\"",
        "resource.type=\"cloud_run_revision\"",
      ])
      comparison      = "COMPARISON_GT"
      threshold_value = 1
      duration        = "300s"

      aggregations {
        alignment_period     = "1200s"
        per_series_aligner   = "ALIGN_NEXT_OLDER"
        cross_series_reducer = "REDUCE_COUNT_FALSE"
        group_by_fields      = ["resource.label.service_name"]
      }
    }
  }
}
