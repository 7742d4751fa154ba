output "environment" {
  description = "The overlay's environment.properties."
  value       = <<-PROPERTIES
    GOOGLE_CLOUD_PROJECT=${var.project}
    CLOUD_SQL_INSTANCE=${var.project}:${var.region}:${var.instance}
    SPRING_DATASOURCE_URL=jdbc:postgresql://127.0.0.1:5432/${urlencode(var.database)}
    SPRING_DATASOURCE_USERNAME=$${SERVICE_ACCOUNT}@$${GOOGLE_CLOUD_PROJECT}.iam
  PROPERTIES
}

output "grants" {
  description = "SQL that gives each database user the role of its process. To do without `twinbox grant`, run it after create-roles.sql."
  value = join("", [
    for name, process in local.processes :
    format("GRANT %s TO \"%s\";\n", process == "migrate" ? "ALL ON SCHEMA public" : "twinbox_${process}", local.database_users[name])
  ])
}

output "database_users" {
  description = "The database user of each process, such as orders-billing-consume."
  value       = local.database_users
}

output "cloud_run_account" {
  description = "The account for the module cloud-run, once it has its permissions. Null unless cloud_run is true."
  value       = var.cloud_run ? local.emails[local.owner] : null

  depends_on = [
    google_bigquery_dataset_access.reader,
    google_project_iam_member.bigquery,
    google_project_iam_member.database,
    google_pubsub_subscription_iam_member.serve,
    google_pubsub_topic_iam_member.serve,
  ]
}

output "cloud_run_webhooks" {
  description = "The input webhooks of the module cloud-run. Null unless cloud_run is true and a topic has receive = true."
  value       = one([for name in local.public : { account = local.emails[name], topics = local.receiving }])

  depends_on = [google_project_iam_member.database]
}
