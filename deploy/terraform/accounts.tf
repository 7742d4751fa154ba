# Each process has an account of its own, with the same name in Kubernetes, in Google Cloud and in the database.

locals {
  identity_pool = "${var.project}.svc.id.goog"
  reconciled = merge(
    { for name, topic in var.topics : name => { reconcile_datasets = topic.datasets } if topic.reconcile },
    { for name, consumer in var.consumers : name => consumer if consumer.reconcile || length(consumer.reconcile_datasets) > 0 },
  )

  # The service on Cloud Run uses this account too, so Twinbox's tables keep their owner when a project moves.
  owner = "${var.migrate_with}-migrate"

  # On Cloud Run, one public service receives the webhooks of all topics.
  receiving = [for name, topic in var.topics : name if topic.receive]
  public    = var.cloud_run && length(local.receiving) > 0 ? ["${var.migrate_with}-receive"] : []

  processes = merge(
    var.kubernetes ? local.pods : { (local.owner) = "migrate" },
    { for name in local.public : name => "receive" },
  )

  # The process of each account. A folder that is both a topic and its consumer has one maintain.
  pods = merge(
    { (local.owner) = "migrate" },
    { for name, topic in var.topics : "${name}-produce" => "produce" if length(topic.datasets) > 0 },
    { for name in local.receiving : "${name}-receive" => "receive" },
    { for name in keys(var.topics) : "${name}-dispatch" => "dispatch" },
    { for name in keys(var.consumers) : "${name}-consume" => "consume" },
    { for name in keys(merge(var.topics, var.consumers)) : "${name}-maintain" => "maintain" },
    # With -reconcile, the name could exceed Google's 30 characters.
    { for name in keys(local.reconciled) : "${name}-recon" => "reconcile" },
  )
}

resource "google_service_account" "process" {
  for_each = local.processes

  project      = var.project
  account_id   = each.key
  display_name = "Twinbox: ${each.key}"

  depends_on = [google_project_service.api]

  lifecycle {
    precondition {
      condition     = contains(keys(merge(var.topics, var.consumers)), var.migrate_with) || each.value != "migrate"
      error_message = "migrate_with must be a key of topics or consumers."
    }
  }
}

resource "google_service_account_iam_member" "pods" {
  for_each = var.kubernetes ? local.pods : {}

  service_account_id = "projects/${var.project}/serviceAccounts/${local.emails[each.key]}"
  role               = "roles/iam.workloadIdentityUser"
  member             = "serviceAccount:${local.identity_pool}[${var.namespace}/${each.key}]"

  # A project gets its identity pool with its first cluster. The users wait for the instance, which waits for a new cluster.
  depends_on = [google_sql_user.process]
}

locals {
  emails  = { for name, account in google_service_account.process : name => "${account.account_id}@${var.project}.iam.gserviceaccount.com" }
  members = { for name, email in local.emails : name => "serviceAccount:${email}" }
}
