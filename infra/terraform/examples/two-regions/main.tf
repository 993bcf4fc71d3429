# A primary and a standby. Keep the state in a third region, so that it outlives either of them.

provider "aws" {
  region = "sa-east-1"
}

provider "aws" {
  alias  = "standby"
  region = "us-east-1"
}

locals {
  lease_region    = "us-west-2"
  dns             = { zone_id = "Z00000000000000000000" }
  caller_cidrs    = ["10.0.0.0/8"]
  public_url      = "https://desk.bank.example"
  oidc_issuer     = "https://id.bank.example"
  partners_url    = "https://partners.bank.example"
  secret_settings = ["PARTNERS_TOKEN", "SMTP_URL"]
  settings        = { MAIL_FROM = "desk@bank.example" }
  alert_emails    = ["desk-on-call@bank.example"]
}

module "lastro" {
  source = "../.."

  multi_region = { role = "primary", peer_region = "us-east-1", lease_region = local.lease_region }
  peer         = module.standby.peer

  network          = { cidr = "10.96.0.0/16", zones = ["sa-east-1a", "sa-east-1b", "sa-east-1c"] }
  certificate_arn  = "arn:aws:acm:sa-east-1:111122223333:certificate/00000000-0000-0000-0000-000000000000"
  services_running = var.services_running
  account_services = { image_replication = true }

  image_tag           = var.image_tag
  upgrade_image_tag   = var.upgrade_image_tag
  dns                 = local.dns
  caller_cidrs        = local.caller_cidrs
  public_url          = local.public_url
  oidc_issuer         = local.oidc_issuer
  oidc_filters_scopes = true
  partners_url        = local.partners_url
  secret_settings     = local.secret_settings
  settings            = local.settings
  alert_emails        = local.alert_emails

  database_alarms = true
}

module "standby" {
  source    = "../.."
  providers = { aws = aws.standby }

  multi_region = { role = "standby", peer_region = "sa-east-1", lease_region = local.lease_region }
  peer         = module.lastro.peer
  primary      = module.lastro.primary

  network          = { cidr = "10.97.0.0/16", zones = ["us-east-1a", "us-east-1b", "us-east-1c"] }
  certificate_arn  = "arn:aws:acm:us-east-1:111122223333:certificate/00000000-0000-0000-0000-000000000000"
  services_running = var.services_running && var.standby_running

  image_tag           = var.image_tag
  upgrade_image_tag   = var.upgrade_image_tag
  dns                 = local.dns
  caller_cidrs        = local.caller_cidrs
  public_url          = local.public_url
  oidc_issuer         = local.oidc_issuer
  oidc_filters_scopes = true
  partners_url        = local.partners_url
  secret_settings     = local.secret_settings
  settings            = local.settings
  alert_emails        = local.alert_emails

  database_alarms = true
}
