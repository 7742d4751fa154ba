# What the service on Cloud Run may do in Pub/Sub.

resource "google_pubsub_topic_iam_member" "serve" {
  for_each = { for pair in setproduct(keys(var.topics), ["publisher", "viewer"]) : "${pair[0]} ${pair[1]}" => pair if var.cloud_run }

  project = var.project
  topic   = google_pubsub_topic.topic[each.value[0]].name
  role    = "roles/pubsub.${each.value[1]}"
  member  = local.members[local.owner]

  # A subscription does not get what was published before it existed.
  depends_on = [google_pubsub_subscription.consumer]
}

resource "google_pubsub_subscription_iam_member" "serve" {
  for_each = var.cloud_run ? var.consumers : {}

  project      = var.project
  subscription = google_pubsub_subscription.consumer[each.key].name
  role         = "roles/pubsub.subscriber"
  member       = local.members[local.owner]
}
