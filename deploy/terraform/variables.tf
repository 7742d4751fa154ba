variable "project" {
  description = "The id of the Google Cloud project. The GKE cluster and the Cloud SQL instance are in it."
  type        = string
}

variable "region" {
  description = "The region of the Cloud SQL instance."
  type        = string
}

variable "instance" {
  description = "The name of the Cloud SQL instance."
  type        = string
}

variable "database" {
  description = "The database to create in that instance."
  type        = string
  default     = "twinbox"
}

variable "create_database" {
  description = "False if the database exists, such as that of the service that emits the events."
  type        = bool
  default     = true
}

variable "namespace" {
  description = "The Kubernetes namespace of the pods."
  type        = string
  default     = "twinbox"
}

variable "topics" {
  description = "The topics to create, by the namePrefix of their folders without its last hyphen."
  type = map(object({
    # The name in Pub/Sub (topic.name), if it is not the key.
    topic = optional(string)
    # What query.sql reads, each as DATASET or PROJECT.DATASET. Without any, the topic has no produce.
    datasets = optional(set(string), [])
    # Gives its folder a nightly reconcile, which finds rows that came after the lookback.
    reconcile = optional(bool, false)
    # Whether it receives webhooks (twinbox.receive.signature).
    receive = optional(bool, false)
  }))
  default = {}

  validation {
    condition     = alltrue([for name in keys(var.topics) : can(regex("^[a-z][a-z0-9-]{0,20}$", name))])
    error_message = "A key of topics begins the names of service accounts, so it must have at most 21 lower-case letters, digits and hyphens. Choose a shorter one, and set topic to the name in Pub/Sub."
  }
}

variable "consumers" {
  description = "The consumers to create, by the namePrefix of their folders without its last hyphen."
  type = map(object({
    # The name in Pub/Sub (topic.name), or projects/PROJECT/topics/NAME. It need not be one of topics.
    topic = string
    # subscription.name, if it is not the key.
    subscription = optional(string)
    # Pub/Sub cannot change these two later.
    ordered = optional(bool, true)
    filter  = optional(string)
    # How long Pub/Sub keeps a message. Set twinbox.subscription.retention in its folder to the same number of days.
    retention_days = optional(number, 7)
    # What its *.totals.bigquery.sql read, each as DATASET or PROJECT.DATASET. With any, it has a nightly reconcile.
    reconcile_datasets = optional(set(string), [])
    # Gives it a nightly reconcile without datasets, if it has no totals or all are in PostgreSQL.
    reconcile = optional(bool, false)
  }))
  default = {}

  validation {
    condition     = alltrue([for name in keys(var.consumers) : can(regex("^[a-z][a-z0-9-]{0,20}$", name))])
    error_message = "A key of consumers begins the names of service accounts, so it must have at most 21 lower-case letters, digits and hyphens. Choose a shorter one, and set subscription to the name in Pub/Sub."
  }

  validation {
    condition     = alltrue([for consumer in values(var.consumers) : contains(range(1, 32), consumer.retention_days)])
    error_message = "A consumer's retention_days must be a whole number from 1 to 31."
  }
}

variable "migrate_with" {
  description = "The key of the topic or consumer whose folder runs migrate. Its user owns Twinbox's tables, so do not change it later."
  type        = string
}

variable "keda" {
  description = "KEDA's Kubernetes service account as NAMESPACE/NAME, which may then read Cloud Monitoring. Null for none."
  type        = string
  default     = "keda/keda-operator"
}

variable "kubernetes" {
  description = "Whether pods run the project. Each process then has its own account."
  type        = bool
  default     = true
}

variable "cloud_run" {
  description = "Whether the module cloud-run runs the project. The account of migrate then gets the permissions of all processes except receive."
  type        = bool
  default     = false
}
