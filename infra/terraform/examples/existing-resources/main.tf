# A bank's account: its own VPC, key, table of orders, source bucket and alerts topic.

provider "aws" {
  region = "sa-east-1"
}

module "lastro" {
  source = "../.."

  image_tag         = var.image_tag
  upgrade_image_tag = var.upgrade_image_tag
  services_running  = var.services_running

  existing_network = {
    vpc_id              = "vpc-0123456789abcdef0"
    service_subnet_ids  = ["subnet-0123456789abcdef0", "subnet-0123456789abcdef1"]
    database_subnet_ids = ["subnet-0123456789abcdef2", "subnet-0123456789abcdef3"]
  }
  existing_key          = { arn = "arn:aws:kms:sa-east-1:111122223333:key/11111111-1111-1111-1111-111111111111" }
  existing_alerts_topic = { arn = "arn:aws:sns:sa-east-1:111122223333:operations" }

  existing_orders_table = {
    name    = "ordens-assinatura"
    key_arn = "arn:aws:kms:sa-east-1:111122223333:key/22222222-2222-2222-2222-222222222222"
  }

  source_buckets = {
    names    = ["bank-kafka-connect"]
    key_arns = ["arn:aws:kms:sa-east-1:111122223333:key/33333333-3333-3333-3333-333333333333"]
  }

  permissions_boundary_arn = "arn:aws:iam::111122223333:policy/workload-boundary"
  tags                     = { cost-center = "4711" }

  caller_cidrs    = ["10.0.0.0/8"]
  public_url      = "https://desk.bank.example"
  certificate_arn = "arn:aws:acm:sa-east-1:111122223333:certificate/00000000-0000-0000-0000-000000000000"

  oidc_issuer             = "https://id.bank.example"
  oidc_filters_scopes     = true
  partners_url            = "https://partners.bank.example"
  secret_settings         = ["PARTNERS_TOKEN", "SMTP_URL"]
  command_secret_settings = ["MIGRATE_SOURCE"]
  settings                = { ARCHIVE_SCHEDULE = "weekly", LASTRO_STREAMS = "cards=kinesis://sa-east-1/cards", MAIL_FROM = "desk@bank.example" }

  database_alarms = true

  area_event_buses = { CRD01 = "arn:aws:events:sa-east-1:444455556666:event-bus/credit" }
}
