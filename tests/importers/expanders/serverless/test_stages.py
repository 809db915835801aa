"""How a service spells the production stage."""

import pytest

SERVICE = """\
service: live-classes
provider: {name: aws}
functions:
  live:
    handler: live.run
    events: [{httpApi: GET /live/now}, {sns: "news-${sls:stage}"}]
"""
IS_PRD = "resources: {Conditions: {A: !Equals ['${sls:stage}', prd]}}"


@pytest.mark.parametrize(
    ("more", "files", "stage"),
    [
        ("", {}, "production"),
        (IS_PRD, {}, "prd"),
        (IS_PRD + "\ncustom: {production: production-planning}", {}, "prd"),
        (IS_PRD.replace("prd", "live"), {}, "live"),
        ("resources: {Conditions: {A: !Equals [!Ref Mode, live]}}", {}, "production"),
        ("resources: {Parameters: {S: {Default: '${opt:stage}'}}, Conditions: {A: !Equals [live,!Ref S]}}", {}, "live"),
        ("resources: {Mappings: {M: {live: {N: 1}}}, Metadata: {A: !FindInMap [M, '${sls:stage}', N]}}", {}, "live"),
        ("resources: ${file(more.yml):resources}", {"more.yml": IS_PRD}, "prd"),
        ("    timeout: ${self:custom.${sls:stage}}\ncustom: {dev: 1, live: 2}", {}, "live"),
        ("    timeout: ${self:custom.live}\ncustom: {live: 2}", {}, "production"),
        ("    timeout: ${file(config.${sls:stage}.yml):seconds}", {"config.live.yml": "seconds: 2"}, "live"),
        ("params: {live: {a: 1}}", {}, "live"),
        ("", {".env.live": ""}, "live"),
        ("params: {prod: {a: 1}, live: {a: 2}}", {"deploy.sh": "npx sls deploy --stage live"}, "live"),
        ("", {"deploy.sh": "npx sls deploy --stage live"}, "production"),
        ("", {"other/serverless.yml": "service: other\nprovider: {name: aws, stage: prd}"}, "prd"),
        ("", {"serverless-compose.yml": "services: {a: {path: .}}\nstages: {prd: {params: {a: 1}}}"}, "prd"),
        ("custom: {alerts: {stages: [prod]}}", {}, "prod"),
    ],
)
def test_the_stage_is_the_name_that_is_used_as_one(searched, more, files, stage):
    imported = searched({"serverless.yml": SERVICE + more, **files})
    assert list(imported.finished.data["brokers"]) == [f"news-{stage}"]
