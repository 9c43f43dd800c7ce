"""Gives each test a bucket of its own in the cluster that `sepiola test` has started."""

import os
import uuid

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
    name = f"test-{uuid.uuid4()}"
    s3.create_bucket(Bucket=name)
    return name
