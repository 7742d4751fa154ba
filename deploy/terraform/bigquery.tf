# produce runs a topic's query. The command reconcile runs it too, and a consumer's totals: in maintain, and every night as recon.

locals {
  reads = concat(
    [for name, topic in var.topics : setproduct(["${name}-produce", "${name}-maintain"], topic.datasets)],
    [
      # A folder that is both a topic and its consumer has the query, too.
      for name, consumer in local.reconciled :
      setproduct(["${name}-recon", "${name}-maintain"], setunion(consumer.reconcile_datasets, try(var.topics[name].datasets, [])))
    ],
    [for topic in var.topics : setproduct([local.owner], topic.datasets) if var.cloud_run],
    [for consumer in var.consumers : setproduct([local.owner], consumer.reconcile_datasets) if var.cloud_run],
  )

  dataset_readers = merge([
    for pairs in local.reads : {
      for pair in pairs : "${pair[0]} ${pair[1]}" => { account = pair[0], path = split(".", pair[1]) }
      if contains(keys(local.processes), pair[0])
    }
  ]...)
}

resource "google_project_iam_member" "bigquery" {
  for_each = toset([for reader in local.dataset_readers : reader.account])

  project = var.project
  role    = "roles/bigquery.jobUser"
  member  = local.members[each.key]
}

# Not google_bigquery_dataset_iam_member, which removes the dataset's authorized views.
# A google_bigquery_dataset with access blocks removes these entries, unless it lists them too (docs/deploy.md).
resource "google_bigquery_dataset_access" "reader" {
  for_each = local.dataset_readers

  project    = length(each.value.path) > 1 ? each.value.path[0] : var.project
  dataset_id = reverse(each.value.path)[0]
  # BigQuery's own name for roles/bigquery.dataViewer.
  role          = "READER"
  user_by_email = local.emails[each.value.account]
}
