terraform {
  backend "s3" {
    key = "eu"
  }
}

resource "aws_db_instance" "charges" {
  engine                  = "postgres"
  multi_az                = true
  backup_retention_period = 0
}
