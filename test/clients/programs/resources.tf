# Buckets, users, groups, roles, policies and topics, managed with the stock AWS provider. AWS_ENDPOINT_URL names the gateway.
terraform {
  required_providers {
    aws = { source = "hashicorp/aws" }
  }
}

provider "aws" {
  s3_use_path_style           = true
  skip_metadata_api_check     = true
  skip_credentials_validation = true
  skip_requesting_account_id  = true
  default_tags {
    tags = { team = "photos" }
  }
}

data "aws_caller_identity" "current" {}

resource "aws_s3_bucket" "photos" {
  bucket        = "photos"
  force_destroy = true
}

resource "aws_s3_bucket_versioning" "photos" {
  bucket = aws_s3_bucket.photos.id
  versioning_configuration { status = "Enabled" }
}

resource "aws_s3_bucket_policy" "photos" {
  bucket = aws_s3_bucket.photos.id
  policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Deny", Principal = { AWS = aws_iam_user.app.arn }, Action = "s3:PutObject", Resource = "${aws_s3_bucket.photos.arn}/locked/*" }]
  })
}

data "aws_iam_policy" "s3" {
  arn = "arn:aws:iam::aws:policy/AmazonS3FullAccess"
}

resource "aws_iam_policy" "write" {
  name        = "write-photos"
  path        = "/apps/"
  description = "Uploads photos"
  policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "s3:PutObject", Resource = [for prefix in ["in", "locked"] : "${aws_s3_bucket.photos.arn}/${prefix}/*"] }]
  })
}

resource "aws_iam_user" "app" {
  name                 = "app"
  path                 = "/apps/"
  permissions_boundary = data.aws_iam_policy.s3.arn
  force_destroy        = true
}

resource "aws_iam_access_key" "app" {
  user = aws_iam_user.app.name
}

resource "aws_iam_user_policy" "list" {
  user   = aws_iam_user.app.name
  policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "s3:ListBucket", Resource = aws_s3_bucket.photos.arn }] })
}

resource "aws_iam_group" "writers" {
  name = "writers"
}

resource "aws_iam_user_group_membership" "app" {
  user   = aws_iam_user.app.name
  groups = [aws_iam_group.writers.name]
}

resource "aws_iam_group_policy_attachment" "write" {
  group      = aws_iam_group.writers.name
  policy_arn = aws_iam_policy.write.arn
}

resource "aws_iam_openid_connect_provider" "login" {
  url             = "https://login.invalid"
  client_id_list  = ["app"]
  thumbprint_list = [sha1("certificate")]
}

resource "aws_iam_role" "job" {
  name        = "job"
  description = "Runs nightly"
  assume_role_policy = jsonencode({
    Version = "2012-10-17"
    Statement = [
      { Effect = "Allow", Principal = { AWS = "arn:aws:iam::${data.aws_caller_identity.current.account_id}:root" }, Action = "sts:AssumeRole" },
      { Effect = "Allow", Principal = { Federated = aws_iam_openid_connect_provider.login.arn }, Action = "sts:AssumeRoleWithWebIdentity" },
    ]
  })
}

resource "aws_iam_role_policy_attachment" "write" {
  role       = aws_iam_role.job.name
  policy_arn = aws_iam_policy.write.arn
}

resource "aws_sns_topic" "plain" {
  name = "plain"
}

resource "aws_sns_topic" "uploads" {
  name         = "uploads"
  display_name = "Uploads of photos"
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect    = "Allow"
      Principal = { Service = "s3.amazonaws.com" }
      Action    = "SNS:Publish"
      Resource  = "arn:aws:sns:*:*:uploads"
      Condition = { ArnLike = { "aws:SourceArn" = aws_s3_bucket.photos.arn } }
    }]
  })
}

resource "aws_s3_bucket_notification" "photos" {
  bucket = aws_s3_bucket.photos.id
  topic {
    topic_arn = aws_sns_topic.uploads.arn
    events    = ["s3:ObjectCreated:*"]
  }
}

output "key" {
  value     = { accessKeyId = aws_iam_access_key.app.id, secretAccessKey = aws_iam_access_key.app.secret }
  sensitive = true
}
