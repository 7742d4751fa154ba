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
  description = "Environment variables from Secret Manager. Create the secrets yourself, so that Terraform's state has none."
  type        = map(object({ secret = string, version = string }))
}

variable "without" {
  description = "The route sets and folders to leave out, as for twinbox serve --without."
  type        = list(string)
}

variable "connections" {
  description = "The most database connections that one instance opens, as for twinbox serve --connections. A rollout needs twice as many."
  type        = number
  default     = null
}

variable "memory" {
  description = "The memory of Twinbox's container, up to 4Gi."
  type        = string
  default     = "1Gi"
}
