# The project's APIs, and what belongs to no single process.

resource "google_project_service" "api" {
  for_each = toset(concat(
    ["cloudresourcemanager", "iam", "iamcredentials", "monitoring", "pubsub", "sqladmin", "workloadidentity"],
    length(local.dataset_readers) > 0 ? ["bigquery"] : [],
  ))

  project = var.project
  service = "${each.key}.googleapis.com"
  # Others may use it, too.
  disable_on_destroy = false
}

data "google_project" "this" {
  project_id = var.project
}

resource "google_project_iam_member" "keda" {
  count = var.kubernetes && var.keda != null ? 1 : 0

  project = var.project
  role    = "roles/monitoring.viewer"
  member = join("/", [
    "principal://iam.googleapis.com/projects/${data.google_project.this.number}/locations/global",
    "workloadIdentityPools/${local.identity_pool}/subject/ns/${replace(var.keda, "/", "/sa/")}",
  ])

  # Waits for the identity pool, as the pods' accounts do.
  depends_on = [google_sql_user.process]
}
