"""The code under test: keeps one report a day in a bucket. It knows nothing of Sepiola."""

import json

from botocore.exceptions import ClientError


class Reports:
    def __init__(self, s3, bucket):
        self.s3, self.bucket = s3, bucket

    def publish(self, day, figures):
        """Returns False if that day has a report already, which then stays as it is."""
        try:
            self.s3.put_object(Bucket=self.bucket, Key=f"reports/{day}.json", Body=json.dumps(figures), IfNoneMatch="*")
        except ClientError as error:
            if error.response["Error"]["Code"] == "PreconditionFailed":
                return False
            raise
        return True

    def days(self):
        pages = self.s3.get_paginator("list_objects_v2").paginate(Bucket=self.bucket, Prefix="reports/")
        return [item["Key"][len("reports/") : -len(".json")] for page in pages for item in page.get("Contents", [])]

    def link(self, day):
        """An address from which anybody may fetch the report for an hour."""
        return self.s3.generate_presigned_url("get_object", {"Bucket": self.bucket, "Key": f"reports/{day}.json"})
