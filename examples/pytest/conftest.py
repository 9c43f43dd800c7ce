"""Gives each test a bucket in the cluster that `sepiola test` has started, and empties the cluster after it."""

import os
from urllib.request import urlopen

import boto3
import pytest


@pytest.fixture(scope="session")
def s3():
    # Without it boto3 would go to AWS, with the developer's own keys.
    if "AWS_ENDPOINT_URL" not in os.environ:
        pytest.exit("there is no cluster: run 'npx sepiola test -- pytest'", returncode=2)
    return boto3.client("s3")


@pytest.fixture
def bucket(s3):
    s3.create_bucket(Bucket="reports")
    yield "reports"
    urlopen(os.environ["SEPIOLA_CONTROL"] + "/reset", data=b"").close()
