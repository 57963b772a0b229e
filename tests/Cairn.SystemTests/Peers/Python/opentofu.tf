terraform {
  required_providers {
    aws = { source = "registry.terraform.io/hashicorp/aws" }
  }

  backend "s3" {
    bucket                      = "states"
    key                         = "team/main.tfstate"
    workspace_key_prefix        = "team/workspaces"
    use_lockfile                = true
    region                      = "us-east-1"
    endpoints                   = { s3 = "ENDPOINT", sts = "ENDPOINT", iam = "ENDPOINT" }
    use_path_style              = true
    skip_credentials_validation = true
    skip_requesting_account_id  = true
    skip_metadata_api_check     = true
  }
}

provider "aws" {
  region                      = "us-east-1"
  s3_use_path_style           = true
  skip_credentials_validation = true
  skip_requesting_account_id  = true
  skip_metadata_api_check     = true

  endpoints {
    s3        = "ENDPOINT"
    s3control = "ENDPOINT"
    sts       = "ENDPOINT"
    iam       = "ENDPOINT"
  }
}

resource "aws_s3_bucket" "records" {
  bucket              = "records"
  object_lock_enabled = true
  tags                = { team = "storage" }
}

resource "aws_s3_bucket_versioning" "records" {
  bucket = aws_s3_bucket.records.id
  versioning_configuration {
    status = "Enabled"
  }
}

resource "aws_s3_bucket_policy" "records" {
  bucket = aws_s3_bucket.records.id
  policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Principal = "*", Action = "s3:GetObject", Resource = "${aws_s3_bucket.records.arn}/public/*" }]
  })
}

resource "aws_s3_bucket_lifecycle_configuration" "records" {
  bucket = aws_s3_bucket.records.id
  rule {
    id     = "logs"
    status = "Enabled"
    filter {
      prefix = "logs/"
    }
    expiration {
      days = 30
    }
  }
}

resource "aws_s3_bucket_cors_configuration" "records" {
  bucket = aws_s3_bucket.records.id
  cors_rule {
    allowed_methods = ["GET"]
    allowed_origins = ["https://app.example.com"]
  }
}

resource "aws_s3_bucket_object_lock_configuration" "records" {
  bucket = aws_s3_bucket.records.id
  rule {
    default_retention {
      mode = "GOVERNANCE"
      days = 1
    }
  }
}
