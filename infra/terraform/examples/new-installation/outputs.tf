output "repository_url" {
  description = "Where to push the image."
  value       = module.lastro.repository_url
}

output "create_database_role" {
  description = "Commands to run once, before the first upgrade."
  value       = module.lastro.create_database_role
}

output "load_balancer_dns_name" {
  description = "Target of the DNS record for the public URL."
  value       = module.lastro.load_balancer_dns_name
}

output "migration_machine" {
  description = "What a machine needs to run `lastro migrate`."
  value       = module.lastro.migration_machine
}
