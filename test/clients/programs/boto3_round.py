"""Uses boto3 with its default settings on a new bucket, named as the argument. Endpoint and keys come from the environment."""
import io
import os
import sys

import boto3
import urllib3
from botocore.config import Config
from botocore.exceptions import ClientError, EventStreamError

bucket = sys.argv[1]
s3 = boto3.client("s3")
web = urllib3.PoolManager(ca_certs=os.environ["AWS_CA_BUNDLE"], retries=False)


class Pipe(io.BytesIO):
    def seekable(self):
        return False


def read(key):
    return s3.get_object(Bucket=bucket, Key=key)["Body"].read()


def code_of(kind, call):
    try:
        call()
    except kind as error:
        return error.response["Error"]["Code"]


def streams():
    for size in (0, 70_000, 9 << 20):
        data, back = os.urandom(size), io.BytesIO()
        s3.upload_fileobj(Pipe(data), bucket, "stream")
        s3.get_waiter("object_exists").wait(Bucket=bucket, Key="stream")
        assert "ContentEncoding" not in s3.head_object(Bucket=bucket, Key="stream")
        s3.copy({"Bucket": bucket, "Key": "stream"}, bucket, "copy")
        s3.download_fileobj(bucket, "copy", back)
        assert back.getvalue() == read("stream") == data
    again = {"Bucket": bucket, "Key": "stream", "Body": io.BytesIO(data), "IfNoneMatch": "*"}
    assert code_of(ClientError, lambda: s3.put_object(**again)) == "PreconditionFailed"


def paginators():
    keys = ["page/a b", "page/a%2F", "page/a&b", "page/a+b", "page/é"]
    for key in keys:
        s3.put_object(Bucket=bucket, Key=key, Body=b"")
        s3.create_multipart_upload(Bucket=bucket, Key=key)
    listings = {"list_objects": "Contents", "list_objects_v2": "Contents", "list_object_versions": "Versions", "list_multipart_uploads": "Uploads"}
    for operation, field in listings.items():
        pages = s3.get_paginator(operation).paginate(Bucket=bucket, Prefix="page/", PaginationConfig={"PageSize": 2})
        assert [[item["Key"] for item in page[field]] for page in pages] == [keys[:2], keys[2:4], keys[4:]], operation


def presigned(signer):
    target = {"Bucket": bucket, "Key": "signed/a b+é"}
    assert web.request("PUT", signer.generate_presigned_url("put_object", target), body=b"put").status == 200
    disposition = 'attachment; filename="a b.txt"'
    got = web.request("GET", signer.generate_presigned_url("get_object", {**target, "ResponseContentDisposition": disposition}))
    assert (got.data, got.headers.get("content-disposition")) == (b"put", disposition), got.data
    form = signer.generate_presigned_post(bucket, "form/${filename}", Conditions=[["content-length-range", 1, 6]])
    for body, status in ((b"posted", 204), (b"too long", 400)):
        assert web.request("POST", form["url"], fields={**form["fields"], "file": ("a.txt", body)}).status == status
    assert read("form/a.txt") == b"posted"


def select():
    def events(sql):
        csv = {"CSV": {"RecordDelimiter": "\r\n", "FieldDelimiter": "\t"}}
        query = {"Expression": sql, "ExpressionType": "SQL", "InputSerialization": csv, "OutputSerialization": csv}
        return list(s3.select_object_content(Bucket=bucket, Key="table", **query)["Payload"])

    s3.put_object(Bucket=bucket, Key="table", Body=b"1234567890\ta\r\n" * 10_000 + b"many\tb\r\n")
    *before, stats, end = events("SELECT _2, _1 FROM S3Object WHERE _2 = 'b'")
    assert {"Records": {"Payload": b"b\tmany\r\n"}} in before
    assert (stats["Stats"]["Details"]["BytesScanned"], end) == (140_008, {"End": {}})
    assert code_of(EventStreamError, lambda: events("SELECT CAST(_1 AS INT) FROM S3Object")) == "CastFailed"


s3.create_bucket(Bucket=bucket)
s3.get_waiter("bucket_exists").wait(Bucket=bucket)
streams()
paginators()
presigned(s3)
presigned(boto3.client("s3", config=Config(signature_version="s3v4")))
select()
boto3.resource("s3").Bucket(bucket).objects.delete()
s3.get_waiter("object_not_exists").wait(Bucket=bucket, Key="stream")
s3.delete_bucket(Bucket=bucket)
s3.get_waiter("bucket_not_exists").wait(Bucket=bucket)
print("done")
