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

run "a_public_service_receives_webhooks_and_has_only_their_secrets" {
  variables {
    webhooks       = { account = "orders-receive@my-project.iam.gserviceaccount.com", topics = ["payments"] }
    variable_files = ["tests/environment.properties", "tests/login.properties"]
    without        = ["topics/stock"]
    secrets = {
      MAIL_PROVIDER_KEY                   = { secret = "mail", version = 2 }
      PAYMENTS_TWINBOX_RECEIVE_OLD_SECRET = { secret = "payments", version = 1 }
      PAYMENTS_TWINBOX_RECEIVE_SECRET     = { secret = "payments", version = 2 }
    }
  }

  assert {
    condition = [
      for service in google_cloud_run_v2_service.this : join(" ", concat(
        [service.invoker_iam_disabled == true ? "public" : "private", split("@", service.template[0].service_account)[0]],
        service.template[0].containers[0].ports[*].container_port,
        slice(service.template[0].containers[0].args, 2, length(service.template[0].containers[0].args)),
      ))
      ] == [
      "private orders-migrate 8080 --without=topics/stock,receive",
      "public orders-receive 8081 --without=produce,dispatch,consume,maintain,reconcile,topics/stock --connections=3",
    ]
    error_message = "Other services."
  }
  assert {
    condition = {
      for env in google_cloud_run_v2_service.this[1].template[0].containers[0].env :
      env.name => try(env.value_source[0].secret_key_ref[0].secret, env.value) if !can(regex("LOGGING|CLOUD|URL", env.name))
      } == {
      PAYMENTS_TWINBOX_RECEIVE_OLD_SECRET = "payments"
      PAYMENTS_TWINBOX_RECEIVE_SECRET     = "payments"
      SPRING_DATASOURCE_USERNAME          = "orders-receive@my-project.iam"
      TWINBOX_MIGRATIONS                  = "wait"
    }
    error_message = "Other variables."
  }
  assert {
    condition = [
      for right in concat(values(google_secret_manager_secret_iam_member.serve), values(google_secret_manager_secret_iam_member.receive)) :
      "${right.secret_id} ${split("@", right.member)[0]}"
    ] == ["mail serviceAccount:orders-migrate", "payments serviceAccount:orders-receive"]
    error_message = "A service can read the other's secrets."
  }
  assert {
    condition = alltrue([
      for container in [google_cloud_run_v2_service.this[1].template[0].containers[0]] :
      container.startup_probe[0].http_get[0].port == 8080 && container.liveness_probe[0].http_get[0].port == 8080
    ])
    error_message = "The probes go to the port for webhooks, which does not serve them."
  }
  assert {
    condition     = output.webhooks_url == "${google_cloud_run_v2_service.this[1].uri}/webhooks/"
    error_message = "Another URL."
  }
}

run "the_public_service_is_refused_without_a_secret" {
  command = plan
  variables {
    webhooks = { account = "orders-receive@my-project.iam.gserviceaccount.com", topics = ["payments"] }
  }
  expect_failures = [google_cloud_run_v2_service.this]
}

run "there_is_no_public_service_if_pods_receive_the_webhooks" {
  variables {
    webhooks = { account = "orders-receive@my-project.iam.gserviceaccount.com", topics = ["payments"] }
    without  = ["receive"]
  }

  assert {
    condition     = google_cloud_run_v2_service.this[*].name == ["twinbox"] && output.webhooks_url == null
    error_message = "A public service."
  }
}
