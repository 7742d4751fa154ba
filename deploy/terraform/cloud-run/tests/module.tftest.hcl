mock_provider "google" {
  mock_data "google_project" {
    defaults = { number = "4711" }
  }
}

variables {
  project        = "my-project"
  region         = "us-east1"
  account        = "orders-migrate@my-project.iam.gserviceaccount.com"
  image_tag      = "1"
  alert_emails   = ["mia@example.com"]
  variable_files = ["tests/environment.properties"]
  secrets        = { MAIL_PROVIDER_KEY = { secret = "mail", version = 2 } }
  without        = ["consume", "dispatch"]
}

run "the_first_apply_needs_no_image_and_creates_the_registry_in_the_region" {
  variables {
    image_tag    = null
    alert_emails = []
    secrets      = {}
  }

  assert {
    condition     = length(google_cloud_run_v2_service.this) == 0 && google_artifact_registry_repository.images.location == "us-east1"
    error_message = "A service without an image, or a registry elsewhere."
  }
}

run "the_service_is_refused_if_nobody_gets_its_alerts" {
  command = plan
  variables {
    alert_emails = []
  }
  expect_failures = [google_cloud_run_v2_service.this]
}

run "the_variables_of_another_project_are_refused" {
  command = plan
  variables {
    project = "other-project"
  }
  expect_failures = [google_cloud_run_v2_service.this]
}

run "the_service_always_runs_with_its_settings_and_is_watched" {
  assert {
    condition     = google_cloud_run_v2_service.this[0].scaling[0].min_instance_count == 1 && !anytrue(google_cloud_run_v2_service.this[0].template[0].containers[*].resources[0].cpu_idle)
    error_message = "It stops between requests."
  }
  assert {
    condition     = join(" ", google_cloud_run_v2_service.this[0].template[0].containers[0].args) == "serve /etc/twinbox/project --without=consume,dispatch"
    error_message = "Another command."
  }
  assert {
    condition = {
      for env in google_cloud_run_v2_service.this[0].template[0].containers[0].env :
      env.name => try(env.value_source[0].secret_key_ref[0].secret, env.value) if !can(regex("LOGGING|CLOUD", env.name))
      } == {
      MAIL_PROVIDER_KEY          = "mail"
      MAIL_PROVIDER_URL          = "https://mail.example.com/?a=b"
      SPRING_DATASOURCE_USERNAME = "orders-migrate@my-project.iam"
    }
    error_message = "Other variables."
  }
  assert {
    condition     = contains(google_cloud_run_v2_service.this[0].template[0].containers[1].args, "my-project:europe-west1:restored")
    error_message = "The proxy does not follow a restore."
  }
  assert {
    condition     = google_cloud_run_v2_service_iam_member.uptime[0].member == "serviceAccount:service-4711@gcp-sa-monitoring-notification.iam.gserviceaccount.com"
    error_message = "Somebody else may call the service."
  }
  assert {
    condition     = one(google_monitoring_alert_policy.attention[0].notification_channels) == google_monitoring_notification_channel.email["mia@example.com"].name
    error_message = "Nobody gets the alert."
  }
}

run "the_service_can_be_stopped" {
  variables {
    image_tag = null
  }
}

run "a_larger_project_can_have_more_connections" {
  variables {
    connections = 60
    without     = []
  }

  assert {
    condition     = join(" ", google_cloud_run_v2_service.this[0].template[0].containers[0].args) == "serve /etc/twinbox/project --connections=60"
    error_message = "The service does not get the number."
  }
}
