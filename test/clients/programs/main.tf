# One resource that needs no provider, with its state in S3. Keys come from the environment.
variable "endpoint" {}

terraform {
  backend "s3" {
    bucket                  = "state"
    key                     = "main.tfstate"
    endpoints               = { s3 = var.endpoint, sts = var.endpoint, iam = var.endpoint }
    use_path_style          = true
    use_lockfile            = true
    skip_metadata_api_check = true
  }
}

resource "terraform_data" "greeting" {
  input = "hello"
}

output "greeting" {
  value = terraform_data.greeting.output
}
