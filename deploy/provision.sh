#!/usr/bin/env bash
# Creates what a topic in one folder needs in Google Cloud, without Terraform. It is safe to run again: what exists is kept.
#
#   PROJECT=my-project TOPIC=invoices SUBSCRIPTION=invoices-ledger INSTANCE=twinbox DATASET=billing deploy/provision.sh
#
# Optional: SUBSCRIPTION, DATASET that query.sql reads, DATABASE (twinbox), NAMESPACE of the pods (twinbox), and DRY_RUN=1 to only print the
# commands.
# RETENTION (7d) is how long the subscription keeps a message. Give it the value of twinbox.subscription.retention each time.
# A topic with a DATASET gets an account for the nightly reconcile. RECONCILE=1 adds it for a topic without one.
set -euo pipefail

: "${PROJECT:?}" "${TOPIC:?}" "${INSTANCE:?}"
SUBSCRIPTION=${SUBSCRIPTION:-}
DATABASE=${DATABASE:-twinbox}
NAMESPACE=${NAMESPACE:-twinbox}
export CLOUDSDK_CORE_PROJECT=$PROJECT
# Nobody would see a question, because create captures the output.
export CLOUDSDK_CORE_DISABLE_PROMPTS=1
exec </dev/null

# Service accounts are named after the topic (invoices-dispatch), and Google allows them 30 characters.
[[ $TOPIC =~ ^[a-z][a-z0-9-]{2,20}$ ]] || {
  echo "TOPIC must have 3 to 21 lower-case letters, digits and hyphens, and start with a letter: $TOPIC" >&2
  exit 1
}

# A database user is named after its account and the project (invoices-dispatch@my-project.iam), and PostgreSQL allows 63 characters.
((${#TOPIC} + ${#PROJECT} <= 49)) || {
  echo "TOPIC and PROJECT must have at most 49 characters together, because they name the database users: $TOPIC, $PROJECT" >&2
  exit 1
}

run() {
  printf '%q ' "$@"
  echo
  [[ -n ${DRY_RUN:-} ]] || "$@"
}

create() {
  local answer
  answer=$(run "$@" 2>&1) || grep -qi 'already exists' <<<"$answer" || { echo "$answer" >&2; exit 1; }
  head -1 <<<"$answer"
}

# A new service account can take a minute or more to become usable. Until then, commands that name it fail in various ways.
retry() {
  local pause
  for pause in 1 2 4 8 16 32 60 60; do
    ("$@") && return
    echo "Retrying in $pause s. A new service account may not be usable yet." >&2
    sleep "$pause"
  done
  "$@"
}

account() {
  echo "$TOPIC-$1@$PROJECT.iam.gserviceaccount.com"
}

run gcloud services enable {cloudresourcemanager,iam,iamcredentials,monitoring,pubsub,sqladmin}.googleapis.com \
  ${DATASET:+bigquery.googleapis.com}

# Each process has an account of its own, in Google Cloud and in the database. They come first, so that they are ready sooner.
processes=(produce dispatch consume maintain migrate)
[[ -z ${DATASET:-}${RECONCILE:-} ]] || processes+=(recon)
for process in "${processes[@]}"; do
  create gcloud iam service-accounts create "$TOPIC-$process" --display-name="Twinbox $TOPIC: $process"
done

# A dead-letter topic for messages that never reach the inbox, and a subscription that keeps them.
create gcloud pubsub topics create "$TOPIC-dead"
create gcloud pubsub subscriptions create "$TOPIC-dead-kept" --topic="$TOPIC-dead" --expiration-period=never --message-retention-duration=31d

# The subscription comes before anybody may publish: Pub/Sub drops what is published to a topic without one.
create gcloud pubsub topics create "$TOPIC"
if [[ -n $SUBSCRIPTION ]]; then
  create gcloud pubsub subscriptions create "$SUBSCRIPTION" --topic="$TOPIC" --enable-message-ordering
  # The inbox gives up on a message after 10 failures (twinbox.consume.max-attempts), long before Pub/Sub does.
  run gcloud pubsub subscriptions update "$SUBSCRIPTION" --expiration-period=never --message-retention-duration="${RETENTION:-7d}" \
    --ack-deadline=60 --min-retry-delay=10s --max-retry-delay=600s --dead-letter-topic="$TOPIC-dead" --max-delivery-attempts=100
fi

create gcloud sql databases create "$DATABASE" --instance="$INSTANCE" --charset=UTF8

for process in "${processes[@]}"; do
  retry run gcloud iam service-accounts add-iam-policy-binding "$(account "$process")" --role=roles/iam.workloadIdentityUser \
    --member="serviceAccount:$PROJECT.svc.id.goog[$NAMESPACE/$TOPIC-$process]" --format=none
  retry create gcloud sql users create "$TOPIC-$process@$PROJECT.iam" --instance="$INSTANCE" --type=cloud_iam_service_account
  for role in roles/cloudsql.client roles/cloudsql.instanceUser; do
    retry run gcloud projects add-iam-policy-binding "$PROJECT" --role="$role" --member="serviceAccount:$(account "$process")" \
      --condition=None --format=none
  done
done

grant() { # topics|subscriptions NAME ROLE MEMBER
  retry run gcloud pubsub "$1" add-iam-policy-binding "$2" --role="roles/pubsub.$3" --member="serviceAccount:$4" --format=none
}

# dispatch also checks that the topic has a subscription.
grant topics "$TOPIC" publisher "$(account dispatch)"
grant topics "$TOPIC" viewer "$(account dispatch)"
if [[ -n $SUBSCRIPTION ]]; then
  grant subscriptions "$SUBSCRIPTION" subscriber "$(account consume)"
  # A new project may not have Pub/Sub's own account yet. Most have it, so go on if gcloud lacks its component beta.
  run gcloud beta services identity create --service=pubsub.googleapis.com ||
    echo "Pub/Sub's service agent could not be created. If it does not exist yet, run: gcloud components install beta" >&2
  number=PROJECT_NUMBER
  [[ -n ${DRY_RUN:-} ]] || number=$(gcloud projects describe "$PROJECT" --format='value(projectNumber)')
  agent=service-$number@gcp-sa-pubsub.iam.gserviceaccount.com
  # An agent that is created on request does not get its usual role.
  retry run gcloud projects add-iam-policy-binding "$PROJECT" --role=roles/pubsub.serviceAgent --member="serviceAccount:$agent" \
    --condition=None --format=none
  # Without these two, Pub/Sub itself cannot move messages to the dead-letter topic.
  grant topics "$TOPIC-dead" publisher "$agent"
  grant subscriptions "$SUBSCRIPTION" subscriber "$agent"
fi

# maintain needs BigQuery for reconcile.
for process in ${DATASET:+produce maintain recon}; do
  retry run gcloud projects add-iam-policy-binding "$PROJECT" --role=roles/bigquery.jobUser --member="serviceAccount:$(account "$process")" \
    --condition=None --format=none
  retry run bq query --project_id="$PROJECT" --use_legacy_sql=false \
    "GRANT \`roles/bigquery.dataViewer\` ON SCHEMA \`$PROJECT\`.\`$DATASET\` TO 'serviceAccount:$(account "$process")'"
done

[[ -z ${DATASET:-} ]] || echo "Tables with row-level security also need a policy for $TOPIC-produce, $TOPIC-recon and $TOPIC-maintain (docs/query-recipes.md)"
echo "Next: the database roles (docs/deploy-variants.md)"
