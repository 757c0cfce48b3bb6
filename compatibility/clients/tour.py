"""Makes a call for each kind of response, through the API of release 0.2.0, and prints the results.

    python tour.py URI NAME
"""

import sys

import vicinal


def tour(uri: str, name: str) -> None:
    rows = [{"id": number, "v": [float(number), 0.0]} for number in range(1, 5)]
    with vicinal.connect(uri, consistency="leader") as database:
        collection = database.create_collection(name, rows[:1], metric="euclidean", shards=2)
        print("upserted", collection.upsert(rows[1:3]).upserted)
        with collection.transaction(writer="loader", number=7) as transaction:
            transaction.upsert(rows[3:])
        print("committed", collection.last_committed("loader"))
        print("deleted", collection.delete([2]).deleted)
        collection.add_columns({"year": "int32"})
        collection.flush()
        collection.create_snapshot("monday")
        print("snapshot", collection.list_snapshots()[0].records)
        print("listed", name in database.list_collections())

        restored = database.restore(f"{name}@monday", name, replace=True)
        print("nearest", [row["id"] for row in restored.search([3.25, 0], k=2).to_list()])
        print("each", len(restored.search([[1, 0], [4, 0]], k=1)))
        print("scanned", len(restored.scan()))
        print("records", restored.count(), restored.describe()["statistics"]["records"])


if __name__ == "__main__":
    tour(*sys.argv[1:])
