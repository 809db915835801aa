"""Lambda delivers to a function's destinations itself, and only after an asynchronous invocation."""

import json

import pytest
import yaml

pytestmark = pytest.mark.tier("ci")

TEMPLATE = """\
Transform: AWS::Serverless-2016-10-31
Resources:
  Failed: {{Type: AWS::SQS::Queue, Properties: {{MessageRetentionPeriod: {retention}}}}}
  Work: {{Type: AWS::SQS::Queue}}
  News: {{Type: AWS::SNS::Topic}}
  Intake:
    Type: AWS::Serverless::Function
    Properties:
      Environment: {{Variables: {{QUEUE: !Ref Work, TOPIC: !Ref News}}}}
      Policies:
        - SQSSendMessagePolicy: {{QueueName: !GetAtt Work.QueueName}}
        - SNSPublishMessagePolicy: {{TopicName: !GetAtt News.TopicName}}
      Events: {{Post: {{Type: Api, Properties: {{Path: /, Method: post}}}}}}
  Worker:
    Type: AWS::Serverless::Function
    Properties:
      Events: {{In: {event}}}
      Policies: [{{SQSSendMessagePolicy: {{QueueName: !GetAtt Failed.QueueName}}}}]
      {destination}
  Reader:
    Type: AWS::Serverless::Function
    Properties:
      Events: {{In: {{Type: SQS, Properties: {{Queue: !GetAtt Failed.Arn}}}}}}
"""
POLLED = "{Type: SQS, Properties: {Queue: !GetAtt Work.Arn}}"
PUSHED = "{Type: SNS, Properties: {Topic: !Ref News}}"
ON_SUCCESS = "EventInvokeConfig: {DestinationConfig: {OnSuccess: {Type: SQS, Destination: !GetAtt Failed.Arn}}}"
DESTINATIONS = [
    ON_SUCCESS,
    ON_SUCCESS.replace("OnSuccess", "OnFailure"),
    "DeadLetterQueue: {Type: SQS, TargetArn: !GetAtt Failed.Arn}",
]
CREATED_BY_SAM = "EventInvokeConfig: {DestinationConfig: {OnFailure: {Type: SQS}}}"
TERRAFORM = """\
resource "aws_sqs_queue" "failed" {}
resource "aws_sqs_queue" "work" {}
resource "aws_lambda_function" "Worker" {
  dead_letter_config { target_arn = aws_sqs_queue.failed.arn }
}
"""
MAPPING = """\
resource "aws_lambda_event_source_mapping" "work" {
  event_source_arn = aws_sqs_queue.work.arn
  function_name = aws_lambda_function.Worker.arn
}
"""


def template(event, destination, retention=1209600):
    return {"template.yaml": TEMPLATE.format(event=event, destination=destination, retention=retention)}


def lost_messages(run_on_files, files):
    output = run_on_files(files, "check", "--from", "auto", "--objective", "99.9%", "--format", "json")
    return [finding["component"] for finding in json.loads(output)["findings"] if finding["code"] == "PRM076"]


def publishes(run_on_files, files):
    return yaml.safe_load(run_on_files(files, "import", "auto", "."))["services"]["Worker"].get("publishes", [])


@pytest.mark.parametrize("destination", [*DESTINATIONS, CREATED_BY_SAM])
@pytest.mark.parametrize("event", [POLLED, PUSHED])
def test_a_destination_drops_no_messages(run_on_files, event, destination):
    assert lost_messages(run_on_files, template(event, destination)) == []


@pytest.mark.parametrize("destination", DESTINATIONS)
def test_a_queue_consumer_sends_nothing_to_its_destination(run_on_files, destination):
    assert publishes(run_on_files, template(POLLED, destination)) == []


def test_a_short_retention_behind_a_destination_still_loses_messages(run_on_files):
    assert lost_messages(run_on_files, template(PUSHED, ON_SUCCESS, retention=60)) == ["Failed/Failed"]


def test_a_function_with_an_unknown_trigger_may_use_its_destination(run_on_files):
    assert [publish["via"] for publish in publishes(run_on_files, {"main.tf": TERRAFORM})] == ["platform"]
    assert publishes(run_on_files, {"main.tf": TERRAFORM + MAPPING}) == []
