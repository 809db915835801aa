import pytest

from archlint.common.name_words import words_of_name


@pytest.mark.parametrize("digits", ["separate", "attach", "drop"])
@pytest.mark.parametrize(
    ("name", "words"),
    [
        ("HTTPProxy", "http proxy"),
        ("HTTP_PROXY", "http proxy"),
        ("spring.redis-host", "spring redis host"),
        ("MultiAZ", "multi az"),
        ("blockPublicACLs", "block public acls"),
        ("--", ""),
    ],
)
def test_each_style_gives_the_same_words_whatever_happens_to_digits(name, words, digits):
    assert words_of_name(name, digits=digits) == words.split()


@pytest.mark.parametrize(
    ("options", "words"),
    [
        ({}, "ec 2 k 8 s node 1"),
        ({"digits": "attach"}, "ec2 k8s node 1"),
        ({"digits": "drop"}, "ec k s node"),
        ({"digits": "attach", "camel_case": False}, "ec2k8snode 1"),
    ],
)
def test_digits_and_camel_case(options, words):
    assert words_of_name("EC2K8sNode-1", **options) == words.split()
