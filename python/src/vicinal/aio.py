"""The client for asyncio, which awaits the calls of the plain one on threads.

async with await vicinal.aio.connect("grpc://127.0.0.1:8741") as db:
    films = await db.collection("films")
    result = await films.search([0.1, 0.9], k=3)

A cancelled read returns at once. A cancelled write sends no further batch, and raises
``CancelledError`` once those that it has sent are answered: they stay written. A commit, a
rollback and a close run to their end first.
"""

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable, Coroutine, Iterator
from functools import partial, wraps
from pathlib import Path
from typing import Any, Concatenate, Generic, ParamSpec, TypeVar

import pyarrow as pa

from vicinal import _database, _local
from vicinal._collection import Collection
from vicinal._compat import Self
from vicinal._database import Database
from vicinal._local import LocalDatabase
from vicinal._result import Result
from vicinal._transaction import Transaction
from vicinal._upload import WriteResult
from vicinal._workers import finish, read, write

__all__ = [
    "AsyncCollection",
    "AsyncDatabase",
    "AsyncLocalDatabase",
    "AsyncTransaction",
    "connect",
    "local",
]

P = ParamSpec("P")
S = TypeVar("S")
T = TypeVar("T")
U = TypeVar("U")
_Worker = Callable[[Callable[[], Any]], Awaitable[Any]]


class _Facade(Generic[S]):
    def __init__(self, plain: S) -> None:
        self._plain = plain

    def __repr__(self) -> str:
        return f"<Async{repr(self._plain).removeprefix('<')}"

    async def _run(self, worker: _Worker, call: Callable[[], T]) -> T:
        result: T = await worker(call)
        return result


def _awaited(
    worker: _Worker, method: Callable[Concatenate[S, P], T]
) -> Callable[Concatenate[_Facade[S], P], Coroutine[Any, Any, T]]:
    """A method of the plain client as a coroutine, with its signature and docstring."""
    return _wrapped(worker, method, lambda result: result)


def _wrapped(
    worker: _Worker, method: Callable[Concatenate[S, P], T], facade: Callable[[T], U]
) -> Callable[Concatenate[_Facade[S], P], Coroutine[Any, Any, U]]:
    """As `_awaited`, for a result that has blocking methods itself."""

    @wraps(method)
    async def call(self: _Facade[S], /, *args: P.args, **kwargs: P.kwargs) -> U:
        return facade(await self._run(worker, partial(method, self._plain, *args, **kwargs)))

    return call


def _iterated(
    method: Callable[Concatenate[S, P], Iterator[Result]],
) -> Callable[Concatenate[_Facade[S], P], AsyncIterator[Result]]:
    @wraps(method)
    async def call(self: _Facade[S], /, *args: P.args, **kwargs: P.kwargs) -> AsyncIterator[Result]:
        results = await read(partial(method, self._plain, *args, **kwargs))
        while (result := await read(lambda: next(results, None))) is not None:
            yield result

    return call


class AsyncTransaction(_Facade[Transaction]):
    """A `vicinal.Transaction`, for ``async with``. Concurrent calls run in the order of arrival."""

    def __init__(self, plain: Transaction) -> None:
        super().__init__(plain)
        self._turn = asyncio.Lock()

    def __repr__(self) -> str:
        return f"<AsyncTransaction of {self._plain._collection!r}>"

    upsert = _awaited(write, Transaction.upsert)
    patch = _awaited(write, Transaction.patch)
    merge = _awaited(write, Transaction.merge)
    delete = _awaited(write, Transaction.delete)
    replace_documents = _awaited(write, Transaction.replace_documents)
    delete_documents = _awaited(write, Transaction.delete_documents)
    commit = _awaited(finish, Transaction.commit)
    rollback = _awaited(finish, Transaction.rollback)

    @property
    def result(self) -> WriteResult | None:
        """What the commit did, once it is made; also if its task was cancelled."""
        return self._plain.result

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, failure: type[BaseException] | None, *details: object) -> None:
        await self._run(finish, partial(self._plain.__exit__, failure, *details))

    async def _run(self, worker: _Worker, call: Callable[[], T]) -> T:
        async with self._turn:
            return await super()._run(worker, call)


def _collection(plain: Collection) -> "AsyncCollection":
    return AsyncCollection(plain)


class AsyncCollection(_Facade[Collection]):
    """A `vicinal.Collection`. Tasks can share it."""

    upsert = _awaited(write, Collection.upsert)
    patch = _awaited(write, Collection.patch)
    merge = _awaited(write, Collection.merge)
    update = _awaited(write, Collection.update)
    delete = _awaited(write, Collection.delete)
    replace_documents = _awaited(write, Collection.replace_documents)
    delete_documents = _awaited(write, Collection.delete_documents)
    transaction = _wrapped(write, Collection.transaction, AsyncTransaction)
    add_columns = _awaited(write, Collection.add_columns)
    drop_columns = _awaited(write, Collection.drop_columns)
    rename_columns = _awaited(write, Collection.rename_columns)
    widen_columns = _awaited(write, Collection.widen_columns)
    make_nullable = _awaited(write, Collection.make_nullable)
    set_text_index = _awaited(write, Collection.set_text_index)
    set_properties = _awaited(write, Collection.set_properties)
    purge = _awaited(write, Collection.purge)
    backfill = _awaited(write, Collection.backfill)
    change_model = _awaited(write, Collection.change_model)
    flush = _awaited(write, Collection.flush)
    create_snapshot = _awaited(write, Collection.create_snapshot)
    delete_snapshot = _awaited(write, Collection.delete_snapshot)

    search = _awaited(read, Collection.search)
    search_batches = _iterated(Collection.search_batches)
    estimate_backfill = _awaited(read, Collection.estimate_backfill)
    recommend = _awaited(read, Collection.recommend)
    hybrid_search = _awaited(read, Collection.hybrid_search)
    embed = _awaited(read, Collection.embed)
    get = _awaited(read, Collection.get)
    scan = _awaited(read, Collection.scan)
    pages = _iterated(Collection.pages)
    count = _awaited(read, Collection.count)
    facets = _awaited(read, Collection.facets)
    describe = _awaited(read, Collection.describe)
    properties = _awaited(read, Collection.properties)
    last_commit = _awaited(read, Collection.last_commit)
    last_committed = _awaited(read, Collection.last_committed)
    list_snapshots = _awaited(read, Collection.list_snapshots)
    at = _wrapped(read, Collection.at, _collection)
    with_models = _wrapped(read, Collection.with_models, _collection)

    @property
    def name(self) -> str:
        """Of the collection, alias or snapshot."""
        return self._plain.name

    async def schema(self) -> pa.Schema:
        """The current columns, as a scan returns them."""
        return await read(lambda: self._plain.schema)


class AsyncDatabase(_Facade[Database]):
    """A `vicinal.Database`, for ``async with``. Tasks can share it."""

    list_collections = _awaited(read, Database.list_collections)
    collection = _wrapped(read, Database.collection, _collection)
    create_collection = _wrapped(write, Database.create_collection, _collection)
    attach_collection = _wrapped(write, Database.attach_collection, _collection)
    drop_collection = _awaited(write, Database.drop_collection)
    list_dropped = _awaited(read, Database.list_dropped)
    undrop_collection = _wrapped(write, Database.undrop_collection, _collection)
    delete_dropped = _awaited(write, Database.delete_dropped)
    rename_collection = _wrapped(write, Database.rename_collection, _collection)
    list_aliases = _awaited(read, Database.list_aliases)
    set_alias = _awaited(write, Database.set_alias)
    drop_alias = _awaited(write, Database.drop_alias)
    restore = _wrapped(write, Database.restore, _collection)

    async def close(self) -> None:
        """Closes the connection. The last one of a local database stops its node."""
        await finish(self._plain.close)

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *failure: object) -> None:
        await self.close()


class AsyncLocalDatabase(AsyncDatabase):
    """A `vicinal.LocalDatabase`, with its attributes."""

    def __init__(self, plain: LocalDatabase) -> None:
        super().__init__(plain)
        self.directory: Path = plain.directory
        self.uri: str = plain.uri
        self.rest_uri: str = plain.rest_uri
        self.api_key: str = plain.api_key


D = TypeVar("D", bound=Database)


def _opening(
    worker: _Worker, function: Callable[P, D], facade: Callable[[D], U]
) -> Callable[P, Coroutine[Any, Any, U]]:
    @wraps(function)
    async def call(*args: P.args, **kwargs: P.kwargs) -> U:
        opened: list[D] = []
        try:
            await worker(lambda: opened.append(function(*args, **kwargs)))
        except asyncio.CancelledError:
            if opened:  # Nobody else could close it.
                await finish(opened[0].close)
            raise
        return facade(opened[0])

    return call


connect = _opening(read, _database.connect, AsyncDatabase)
local = _opening(write, _local.local, AsyncLocalDatabase)
