output "repository_url" {
  description = "Where to push the image."
  value       = module.lastro.repository_url
}

output "create_database_role" {
  description = "Commands to run once, before the first upgrade."
  value       = module.lastro.create_database_role
}

output "standby_repository_url" {
  description = "Where to push an image that is older than the replication."
  value       = module.standby.repository_url
}

output "migration_machine" {
  description = "What a machine needs to run `lastro migrate`."
  value       = module.lastro.migration_machine
}
