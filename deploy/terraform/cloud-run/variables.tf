variable "project" {
  description = "The id of the Google Cloud project."
  type        = string
}

variable "region" {
  description = "The region of the service and its registry."
  type        = string
}

variable "account" {
  description = "The main module's output cloud_run_account."
  type        = string
  nullable    = false
}

variable "webhooks" {
  description = "The main module's output cloud_run_webhooks. Unless it is null, a second, public service runs receive."
  type        = object({ account = string, topics = list(string) })
  default     = null
}

variable "image_tag" {
  description = "The tag of the project's image. While it is null, there is no service."
  type        = string
}

variable "alert_emails" {
  description = "Who gets an email when the service is down or needs a person."
  type        = set(string)
}

variable "variable_files" {
  description = "Files with the service's environment variables, one NAME=VALUE per line."
  type        = list(string)
}

variable "secrets" {
  description = "Environment variables from Secret Manager. Create the secrets yourself, so that Terraform's state has none. The public service gets those that end with TWINBOX_RECEIVE_SECRET or TWINBOX_RECEIVE_OLD_SECRET, and no others."
  type        = map(object({ secret = string, version = string }))
}

variable "without" {
  description = "The route sets and folders to leave out, as for twinbox serve --without. If pods receive all webhooks, list receive, which removes the public service."
  type        = list(string)
}

variable "connections" {
  description = "The most database connections that one instance of the private service opens, as for twinbox serve --connections. A rollout needs twice as many."
  type        = number
  default     = null
}

variable "memory" {
  description = "The memory of Twinbox's container, up to 4Gi."
  type        = string
  default     = "1Gi"
}
