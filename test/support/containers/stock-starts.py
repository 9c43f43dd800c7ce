# Starts Testcontainers' stock module for MinIO repeatedly, and uses each container at once: `python stock-starts.py IMAGE COUNT`.
import io
import sys

import urllib3
from testcontainers.community.minio import MinioContainer

for _ in range(int(sys.argv[2])):
    with MinioContainer(sys.argv[1]) as container:
        # Retries would hide a refused request.
        client = container.get_client(http_client=urllib3.PoolManager(retries=False))
        client.make_bucket("photos")
        client.put_object("photos", "cat", io.BytesIO(b"meow"), 4)
        print(client.stat_object("photos", "cat").size)
