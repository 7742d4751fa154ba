terraform {
  required_version = ">= 1.7"

  required_providers {
    google = {
      source = "hashicorp/google"
      # 7.33 has deletion_policy, and is what the tests run. The upgrade guide of 8 changes nothing that is used here.
      version = ">= 7.33, < 9"
    }
  }
}
