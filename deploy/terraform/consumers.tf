# The subscription of each consumer.

resource "google_pubsub_subscription" "consumer" {
  for_each = var.consumers

  project                    = var.project
  name                       = coalesce(each.value.subscription, each.key)
  topic                      = each.value.topic
  enable_message_ordering    = each.value.ordered
  filter                     = each.value.filter
  ack_deadline_seconds       = 60
  message_retention_duration = "${each.value.retention_days * 86400}s"

  # Never.
  expiration_policy {
    ttl = ""
  }

  retry_policy {
    minimum_backoff = "10s"
    maximum_backoff = "600s"
  }

  # The inbox gives up on a message after 10 failures (twinbox.consume.max-attempts), long before Pub/Sub does.
  dead_letter_policy {
    dead_letter_topic     = "projects/${var.project}/topics/${google_pubsub_topic.dead[each.key].name}"
    max_delivery_attempts = 100
  }

  depends_on = [google_pubsub_topic.topic, google_pubsub_subscription.dead]

  # A new name, topic, order or filter would replace the subscription, and lose its messages. prevent_destroy fails such a plan.
  # deletion_policy is kept in the state, so it also works if the whole module is renamed or removed.
  deletion_policy = "PREVENT"

  lifecycle {
    prevent_destroy = true
  }
}

resource "google_pubsub_subscription_iam_member" "consume" {
  for_each = var.kubernetes ? var.consumers : {}

  project      = var.project
  subscription = google_pubsub_subscription.consumer[each.key].name
  role         = "roles/pubsub.subscriber"
  member       = local.members["${each.key}-consume"]
}
