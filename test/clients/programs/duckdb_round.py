"""Writes and reads Parquet with DuckDB in a new bucket, named as the argument. Endpoint and keys come from the environment.

DuckDB reaches S3 through fsspec's s3fs here: its own extension httpfs would have to be downloaded.
"""
import sys

import duckdb
import s3fs

bucket = sys.argv[1]
s3 = s3fs.S3FileSystem(default_block_size=5 << 20, use_listings_cache=False)
s3.mkdir(bucket)
db = duckdb.connect(config={"autoinstall_known_extensions": False, "autoload_known_extensions": False})
db.register_filesystem(s3)
db.sql("CREATE TABLE visits AS SELECT n, ['São Paulo', 'Oslo'][n % 2 + 1] city, repeat(md5(n::TEXT), 20) noise FROM range(10000) r(n)")

# The second time goes through a temporary object that is renamed.
for _ in range(2):
    db.sql(f"COPY visits TO 's3://{bucket}/all.parquet' (COMPRESSION uncompressed, ROW_GROUP_SIZE 2048)")
assert s3.size(f"{bucket}/all.parquet") > 5 << 20
assert db.sql(f"FROM 's3://{bucket}/all.parquet'").fetchall() == db.sql("FROM visits").fetchall()

# Without the last option DuckDB lists the folder first, which s3fs refuses if the folder does not exist.
db.sql(f"COPY (SELECT n, city FROM visits) TO 's3://{bucket}/cities' (FORMAT parquet, PARTITION_BY city, OVERWRITE_OR_IGNORE)")
assert db.sql(f"SELECT count(*), max(n) FROM 's3://{bucket}/cities/*/*.parquet' WHERE city = 'São Paulo'").fetchall() == [(5000, 9998)]

s3.rm(bucket, recursive=True)
assert not s3.exists(bucket)
print("done")
