# Variables for Lastro's Terraform example `scheduled-task`, which runs one pass a day on Fargate.
image            = { repository = "lastro", tag = "0.12.0" }
network          = { subnet_ids = ["subnet-0123456789abcdef0"], security_group_ids = ["sg-0123456789abcdef0"] }
alerts_topic_arn = "arn:aws:sns:sa-east-1:111122223333:dados"

store_bucket   = "bank-lake"
source_buckets = ["bank-kconnect"]
config_folder  = { bucket = "bank-config", prefix = "lake/v1" }

secret_arn      = "arn:aws:secretsmanager:sa-east-1:111122223333:secret:lake-AbCdEf"
secret_settings = ["DATABASE_URL", "PERSON_ID_KEY", "VENDAS_TOKEN", "SLACK_DADOS"]

# Publishes the tables to Glue, where Athena finds them.
settings      = { LAKE_CATALOG = "jdbc+glue" }
resource_arns = { glue = ["arn:aws:glue:sa-east-1:111122223333"] }
