import json
from urllib.request import urlopen

import pytest

from reports import Reports


@pytest.fixture
def reports(s3, bucket):
    return Reports(s3, bucket)


def test_days_are_listed_in_order(reports):
    assert reports.days() == []
    for day in ["2026-03-02", "2026-03-01"]:
        assert reports.publish(day, {"visits": 1})
    assert reports.days() == ["2026-03-01", "2026-03-02"]


def test_the_first_report_of_a_day_stays(reports):
    assert reports.publish("2026-03-01", {"visits": 1})
    assert not reports.publish("2026-03-01", {"visits": 2})
    with urlopen(reports.link("2026-03-01")) as answer:
        assert json.load(answer) == {"visits": 1}
