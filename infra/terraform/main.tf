data "aws_caller_identity" "current" {}

data "aws_partition" "current" {}

data "aws_region" "current" {}

locals {
  # IAM policies, container settings and sizes. Generated from infra/description.
  deployment = jsondecode(file("${path.module}/generated/deployment.json"))

  account   = data.aws_caller_identity.current.account_id
  partition = data.aws_partition.current.partition
  region    = data.aws_region.current.region
  tags      = merge({ project = "lastro" }, var.tags)

  # Role and bucket names are global, and the standby region is in the same account.
  role_prefix   = "${var.name}-${local.region}"
  bucket_suffix = "${local.account}-${local.region}"

  is_primary = try(var.multi_region.role, null) == "primary"
  is_standby = try(var.multi_region.role, null) == "standby"

  capacity = { for part, preset in local.deployment.sizes[var.size] : part => coalesce(var.capacity[part], preset) }
}
