# An empty account: the module creates everything, including the account-wide services.

provider "aws" {
  region = "sa-east-1"
}

module "lastro" {
  source = "../.."

  image_tag         = var.image_tag
  upgrade_image_tag = var.upgrade_image_tag
  services_running  = var.services_running
  size              = "medium"

  network         = { cidr = "10.96.0.0/16", zones = ["sa-east-1a", "sa-east-1b", "sa-east-1c"] }
  caller_cidrs    = ["10.0.0.0/8"]
  public_url      = "https://desk.bank.example"
  certificate_arn = "arn:aws:acm:sa-east-1:111122223333:certificate/00000000-0000-0000-0000-000000000000"

  oidc_issuer     = "https://id.bank.example"
  oidc_identity   = file("${path.module}/identity.yml")
  partners_url    = "https://partners.bank.example"
  secret_settings = ["PARTNERS_TOKEN", "SMTP_URL"]
  settings        = { ALERT_ACTIONS = "redrive,retry,block", MAIL_FROM = "desk@bank.example" }

  database_alarms = true

  source_buckets = { create = true }

  account_services   = { image_scanning = true, threat_detection = true, trail = true }
  alert_emails       = ["desk-on-call@bank.example"]
  monthly_budget_usd = 6000
}
