"""Calls the methods of MinioAdmin that standard input lists, and prints the outcome of each as one line of JSON."""
import json
import re
import sys

import urllib3
from minio import MinioAdmin
from minio.credentials import StaticProvider
from minio.error import MinioAdminException

for call in json.load(sys.stdin):
    credentials = StaticProvider(call["accessKey"], call["secretKey"])
    admin = MinioAdmin(endpoint=sys.argv[1], credentials=credentials, secure=False, http_client=urllib3.PoolManager(retries=False))
    try:
        text = getattr(admin, call["method"])(**call["args"])
        print(json.dumps({"value": json.loads(text or "null")}))
    except MinioAdminException as error:
        print(json.dumps({"error": re.search(r'"Code":"(\w+)"', str(error)).group(1)}))
