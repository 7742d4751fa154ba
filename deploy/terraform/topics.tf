# The topics, and who may publish to them.

resource "google_pubsub_topic" "topic" {
  for_each = var.topics

  project = var.project
  name    = coalesce(each.value.topic, each.key)
  # The subscriptions of a deleted topic never get a message again, even if a new topic has its name.
  deletion_policy = "PREVENT"

  depends_on = [google_project_service.api]

  lifecycle {
    prevent_destroy = true
  }
}

# dispatch also checks that the topic has a subscription.
resource "google_pubsub_topic_iam_member" "dispatch" {
  for_each = { for pair in setproduct(keys(var.topics), ["publisher", "viewer"]) : "${pair[0]} ${pair[1]}" => pair if var.kubernetes }

  project = var.project
  topic   = google_pubsub_topic.topic[each.value[0]].name
  role    = "roles/pubsub.${each.value[1]}"
  member  = local.members["${each.value[0]}-dispatch"]

  # A subscription does not get what was published before it existed.
  depends_on = [google_pubsub_subscription.consumer]
}
