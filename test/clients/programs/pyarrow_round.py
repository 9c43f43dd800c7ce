"""Writes and reads Parquet with pyarrow in a new bucket, named as the argument. Endpoint and keys come from the environment."""
import os
import sys

import pyarrow
from pyarrow import fs, parquet

bucket = sys.argv[1]
s3 = fs.S3FileSystem(endpoint_override=os.environ["AWS_ENDPOINT_URL"], allow_bucket_creation=True, allow_bucket_deletion=True)
s3.create_dir(bucket)

# More than the 10 MiB from which pyarrow uploads in parts.
rows = range(1200)
table = pyarrow.table({"n": rows, "city": ["São Paulo", "Oslo"] * 600, "noise": [os.urandom(10_000) for _ in rows]})
parquet.write_table(table, f"{bucket}/new.parquet", filesystem=s3, row_group_size=300)
s3.move(f"{bucket}/new.parquet", f"{bucket}/all.parquet")
assert parquet.read_table(f"{bucket}/all.parquet", filesystem=s3).equals(table)

# The second time replaces the files of the first.
for _ in range(2):
    parquet.write_to_dataset(table.select(["n", "city"]), f"{bucket}/cities", ["city"], filesystem=s3, existing_data_behavior="delete_matching")
found = parquet.read_table(f"{bucket}/cities", filesystem=s3, filters=[("city", "=", "São Paulo")])
assert found["n"].to_pylist() == list(rows[::2])

s3.delete_dir(bucket)
assert s3.get_file_info(bucket).type == fs.FileType.NotFound
print("done")
