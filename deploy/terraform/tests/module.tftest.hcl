# Runs against Google's real provider with its answers mocked, so it needs no network: CONTRIBUTING.md has the command.
mock_provider "google" {
  mock_data "google_project" {
    defaults = { number = "4711" }
  }
}

variables {
  project      = "my-project"
  region       = "europe-west1"
  instance     = "twinbox"
  migrate_with = "invoices"
  topics       = { invoices = { datasets = ["billing", "other-project.prices"] } }
  consumers    = { invoices = { topic = "invoices", subscription = "invoices-ledger" } }
}

run "a_topic_in_one_folder_has_the_names_that_provision_sh_gives" {
  command = plan

  assert {
    condition     = join(" ", keys(google_service_account.process)) == "invoices-consume invoices-dispatch invoices-maintain invoices-migrate invoices-produce"
    error_message = "Other accounts."
  }
  assert {
    condition     = google_pubsub_subscription.consumer["invoices"].name == "invoices-ledger" && google_pubsub_subscription.dead["invoices"].name == "invoices-dead-kept"
    error_message = "Other subscriptions."
  }
  assert {
    condition     = google_pubsub_subscription.consumer["invoices"].dead_letter_policy[0].dead_letter_topic == "projects/my-project/topics/invoices-dead"
    error_message = "Another dead-letter topic."
  }
}

run "subscriptions_keep_order_and_never_expire" {
  command = plan

  assert {
    condition     = google_pubsub_subscription.consumer["invoices"].enable_message_ordering
    error_message = "Not ordered."
  }
  assert {
    condition = alltrue([
      for subscription in [google_pubsub_subscription.consumer["invoices"], google_pubsub_subscription.dead["invoices"]] :
      subscription.expiration_policy[0].ttl == "" && subscription.deletion_policy == "PREVENT"
    ])
    error_message = "A subscription can disappear."
  }
}

run "only_produce_and_maintain_read_the_datasets" {
  command = plan

  assert {
    condition     = join(" ", keys(google_project_iam_member.bigquery)) == "invoices-maintain invoices-produce"
    error_message = "Others may run queries."
  }
  assert {
    condition     = toset([for access in google_bigquery_dataset_access.reader : "${access.project}.${access.dataset_id}"]) == toset(["my-project.billing", "other-project.prices"])
    error_message = "Other datasets."
  }
}

run "the_nightly_reconcile_reads_its_datasets_and_those_of_a_query_in_its_folder" {
  command = plan

  variables {
    consumers = {
      invoices              = { topic = "invoices", reconcile_datasets = ["billing", "usage"] }
      invoices-general-book = { topic = "invoices", reconcile_datasets = ["other-project.books"] }
      invoices-mail         = { topic = "invoices" }
    }
  }

  assert {
    condition = [for reader in keys(google_bigquery_dataset_access.reader) : reader if !strcontains(reader, "-produce ")] == [
      "invoices-general-book-maintain other-project.books", "invoices-general-book-recon other-project.books",
      "invoices-maintain billing", "invoices-maintain other-project.prices", "invoices-maintain usage",
      "invoices-recon billing", "invoices-recon other-project.prices", "invoices-recon usage",
    ]
    error_message = "Other readers."
  }
  assert {
    condition     = [for name in keys(google_service_account.process) : name if endswith(name, "-recon")] == ["invoices-general-book-recon", "invoices-recon"]
    error_message = "Other accounts."
  }
  assert {
    condition     = strcontains(output.grants, "GRANT twinbox_reconcile TO \"invoices-recon@my-project.iam\";")
    error_message = "Other grants."
  }
}

run "a_nightly_reconcile_within_postgresql_gets_no_access_to_bigquery" {
  command = plan

  variables {
    consumers = { invoices-ledger = { topic = "invoices", reconcile = true } }
  }

  assert {
    condition     = strcontains(output.grants, "GRANT twinbox_reconcile TO \"invoices-ledger-recon@my-project.iam\";")
    error_message = "Other grants."
  }
  assert {
    condition     = !contains(keys(google_project_iam_member.bigquery), "invoices-ledger-recon")
    error_message = "It may run queries."
  }
}

run "the_nightly_reconcile_of_a_topic_may_run_its_query" {
  command = plan

  variables {
    topics = { invoices = { datasets = ["billing"], reconcile = true } }
  }

  assert {
    condition     = contains(keys(google_project_iam_member.bigquery), "invoices-recon")
    error_message = "It may not run queries."
  }
}

run "keda_reads_cloud_monitoring" {
  command = plan

  assert {
    condition     = google_project_iam_member.keda[0].member == "principal://iam.googleapis.com/projects/4711/locations/global/workloadIdentityPools/my-project.svc.id.goog/subject/ns/keda/sa/keda-operator"
    error_message = "Another principal."
  }
}

run "a_consumer_in_a_database_of_its_own_creates_no_topic" {
  command = plan

  variables {
    migrate_with    = "orders-billing"
    topics          = {}
    consumers       = { orders-billing = { topic = "orders" } }
    create_database = false
    keda            = null
  }

  assert {
    condition     = output.grants == <<-SQL
      GRANT twinbox_consume TO "orders-billing-consume@my-project.iam";
      GRANT twinbox_maintain TO "orders-billing-maintain@my-project.iam";
      GRANT ALL ON SCHEMA public TO "orders-billing-migrate@my-project.iam";
    SQL
    error_message = "Other grants."
  }
  assert {
    condition     = length(google_pubsub_topic.topic) + length(google_sql_database.this) + length(google_project_iam_member.keda) == 0
    error_message = "It creates what belongs to others."
  }
}

run "a_name_that_is_too_long_for_google_is_rejected" {
  command = plan

  variables {
    consumers = { invoices-notifications = { topic = "invoices" } }
  }

  expect_failures = [var.consumers]
}

run "a_database_user_can_have_63_characters" {
  command = plan

  variables {
    project   = "a-project-id-of-30-characters1"
    consumers = { invoices-ledger-eur = { topic = "invoices" } }
  }

  assert {
    condition     = length(output.database_users["invoices-ledger-eur-maintain"]) == 63
    error_message = "Another name."
  }
}

run "a_longer_database_user_is_rejected" {
  command = plan

  variables {
    project   = "a-project-id-of-30-characters1"
    consumers = { invoices-ledger-euro = { topic = "invoices" } }
  }

  expect_failures = [google_sql_user.process]
}

run "the_account_that_moves_dead_letters_is_created" {
  command = plan

  assert {
    condition     = google_workload_identity_service_agent.pubsub.parent == "projects/4711/locations/global/serviceProducers/pubsub.googleapis.com"
    error_message = "Another service agent."
  }
}

run "migrate_belongs_to_a_folder" {
  command = plan

  variables {
    migrate_with = "invoice"
  }

  expect_failures = [google_service_account.process]
}

run "a_subscription_can_keep_messages_for_31_days" {
  command = plan

  variables {
    consumers = { ledger = { topic = "invoices", retention_days = 31 } }
  }

  assert {
    condition     = google_pubsub_subscription.consumer["ledger"].message_retention_duration == "2678400s"
    error_message = "Another retention."
  }
}

run "without_kubernetes_one_account_does_everything" {
  command = plan

  variables {
    kubernetes = false
    cloud_run  = true
    consumers  = { ledger = { topic = "invoices", reconcile_datasets = ["billing", "totals"] } }
  }

  assert {
    condition     = join(" ", keys(google_service_account.process)) == "invoices-migrate"
    error_message = "Other accounts."
  }
  assert {
    condition     = length(google_service_account_iam_member.pods) + length(google_project_iam_member.keda) == 0
    error_message = "Without a cluster, there is no identity pool."
  }
  assert {
    condition     = join(" ", values(google_bigquery_dataset_access.reader)[*].dataset_id) == "billing prices totals"
    error_message = "Other datasets."
  }
  assert {
    condition     = length(google_pubsub_topic_iam_member.serve) == 2 && google_pubsub_subscription_iam_member.serve["ledger"].member == "serviceAccount:${output.cloud_run_account}"
    error_message = "The service cannot publish or subscribe."
  }
}

run "a_topic_that_receives_webhooks_gets_an_account_for_the_database_only" {
  command = plan

  variables {
    topics = { invoices = {}, payments = { receive = true } }
  }

  assert {
    condition     = regexall("twinbox_receive TO .*", output.grants) == tolist(["twinbox_receive TO \"payments-receive@my-project.iam\";"])
    error_message = "Other grants."
  }
  assert {
    condition     = endswith(google_service_account_iam_member.pods["payments-receive"].member, "[twinbox/payments-receive]") && output.cloud_run_webhooks == null
    error_message = "The account is not for the pods."
  }
  assert {
    condition = [
      for right in concat(
        values(google_project_iam_member.database), values(google_project_iam_member.bigquery),
        values(google_pubsub_topic_iam_member.dispatch), values(google_pubsub_subscription_iam_member.consume),
      ) : right.role if strcontains(right.member, "-receive@")
    ] == ["roles/cloudsql.client", "roles/cloudsql.instanceUser"]
    error_message = "Other permissions."
  }
}

run "on_cloud_run_one_more_account_receives_the_webhooks_of_all_topics" {
  command = plan

  variables {
    kubernetes = false
    cloud_run  = true
    topics     = { invoices = {}, mails = { receive = true }, payments = { receive = true } }
  }

  assert {
    condition     = join(" ", keys(google_sql_user.process)) == "invoices-migrate invoices-receive"
    error_message = "Other users."
  }
  assert {
    condition     = output.cloud_run_webhooks == { account = "invoices-receive@my-project.iam.gserviceaccount.com", topics = ["mails", "payments"] }
    error_message = "Another input for the module cloud-run."
  }
}
