package io.vicinal.server.flight;

import io.grpc.Context;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CollectionStatistics;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.FilterBinding;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.arrow.TableView;
import io.vicinal.cluster.admission.Admission;
import io.vicinal.cluster.admission.Remedy;
import io.vicinal.cluster.admission.RequestAccount;
import io.vicinal.cluster.write.CurrentAttempt;
import io.vicinal.protocol.Actions;
import io.vicinal.protocol.DoGetRequest;
import io.vicinal.protocol.DoGetRequest.RecordsRequest;
import io.vicinal.protocol.FlightCommand;
import io.vicinal.protocol.FlightCommand.NearestRequest;
import io.vicinal.protocol.FlightPageRequest;
import io.vicinal.protocol.FlightScanRequest;
import io.vicinal.protocol.collection.SchemaKey;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.records.IdCodec;
import io.vicinal.protocol.search.HybridBatches;
import io.vicinal.protocol.search.HybridCall;
import io.vicinal.protocol.search.ReadOptionsJson;
import io.vicinal.protocol.snapshot.ChangeScanRequest;
import io.vicinal.protocol.transport.ProtocolVersion;
import io.vicinal.server.flight.call.BatchPacing;
import io.vicinal.server.flight.call.CallMemory;
import io.vicinal.server.flight.call.CallOrigin;
import io.vicinal.server.flight.call.CallPermit;
import io.vicinal.server.flight.call.ClientBatches;
import io.vicinal.server.flight.call.FlightErrors;
import io.vicinal.server.flight.call.FlightLimits;
import io.vicinal.server.flight.call.RunningCalls;
import io.vicinal.server.flight.collection.BatchCollection;
import io.vicinal.server.flight.collection.BatchDatabase;
import io.vicinal.server.flight.collection.FlightAccess;
import io.vicinal.server.flight.scan.BatchSource;
import io.vicinal.server.flight.scan.HybridSource;
import io.vicinal.server.flight.scan.MeteredSource;
import io.vicinal.server.flight.scan.PermittedSource;
import io.vicinal.server.flight.scan.RecordSource;
import io.vicinal.server.flight.scan.Reduction;
import io.vicinal.server.flight.scan.ScanStream;
import io.vicinal.server.flight.scan.TableSource;
import io.vicinal.server.flight.search.NearestStream;
import io.vicinal.server.flight.search.SearchAction;
import io.vicinal.server.flight.search.TableSearchAction;
import io.vicinal.server.flight.write.WriteStreams;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.arrow.flight.Action;
import org.apache.arrow.flight.ActionType;
import org.apache.arrow.flight.Criteria;
import org.apache.arrow.flight.FlightDescriptor;
import org.apache.arrow.flight.FlightEndpoint;
import org.apache.arrow.flight.FlightInfo;
import org.apache.arrow.flight.FlightMethod;
import org.apache.arrow.flight.FlightProducer;
import org.apache.arrow.flight.FlightProducer.CallContext;
import org.apache.arrow.flight.FlightProducer.ServerStreamListener;
import org.apache.arrow.flight.FlightProducer.StreamListener;
import org.apache.arrow.flight.FlightRuntimeException;
import org.apache.arrow.flight.FlightStream;
import org.apache.arrow.flight.Location;
import org.apache.arrow.flight.PutResult;
import org.apache.arrow.flight.Result;
import org.apache.arrow.flight.SchemaResult;
import org.apache.arrow.flight.Ticket;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Routes Flight calls to collections, and turns every error into one that clients understand. */
final class VicinalFlightProducer implements FlightProducer {
  private static final Logger LOG = LoggerFactory.getLogger(VicinalFlightProducer.class);

  /** What FlightInfo says where nothing was counted. */
  private static final long UNKNOWN = -1;

  /** What any call takes of the heap: its objects in gRPC and Flight. */
  private static final long CALL_BYTES = 16 << 10;

  private final FlightAccess access;
  private final FlightLimits limits;
  private final BatchPacing pacing;
  private final WriteStreams writes;
  private final Executor streams;

  private final ScheduledExecutorService watch;
  private final RunningCalls calls;
  private final Supplier<Location> location;

  /**
   * A producer.
   *
   * @param threads that run streams
   * @param calls where calls are counted while they run
   * @param location where clients find this node
   */
  VicinalFlightProducer(
      FlightAccess access,
      FlightOptions options,
      BufferAllocator allocator,
      FlightThreads threads,
      RunningCalls calls,
      Supplier<Location> location,
      Admission admission) {
    this.access = access;
    this.limits = new FlightLimits(allocator, options.maxBatchRows(), admission);
    this.pacing = new BatchPacing(admission.largeBytes() / 2);
    this.streams = threads.streams();

    this.watch = threads.watch();
    this.writes = new WriteStreams(access.models(), limits, watch);
    this.calls = calls;
    this.location = location;
  }

  @Override
  public void listFlights(
      CallContext context, Criteria criteria, StreamListener<FlightInfo> listener) {
    answer(
        context,
        FlightMethod.LIST_FLIGHTS,
        () -> {
          BatchDatabase batches = batches(context);
          List<String> names = batches.database().collectionNames();
          names.forEach(name -> infoIfReadable(context, batches, name).ifPresent(listener::onNext));
          listener.onCompleted();
        });
  }

  @Override
  public FlightInfo getFlightInfo(CallContext context, FlightDescriptor descriptor) {
    return answer(
        context,
        FlightMethod.GET_FLIGHT_INFO,
        () -> info(context, batches(context), scan(descriptor)));
  }

  @Override
  public SchemaResult getSchema(CallContext context, FlightDescriptor descriptor) {
    return answer(
        context,
        FlightMethod.GET_SCHEMA,
        () -> new SchemaResult(schema(context, batches(context), scan(descriptor))));
  }

  @Override
  public void getStream(CallContext context, Ticket ticket, ServerStreamListener listener) {
    RunningCalls.Call call = begin(context, FlightMethod.DO_GET);
    try {
      Runnable work = () -> send(context, DoGetRequest.parse(ticket.getBytes()), listener, call);
      call.trace().run(() -> meter().run(work));
    } catch (RuntimeException | Error e) {
      throw failed(call, e);
    }
  }

  private void send(
      CallContext context,
      DoGetRequest wanted,
      ServerStreamListener listener,
      RunningCalls.Call call) {
    RequestAccount account = CallMemory.current().account();
    account.advise(
        wanted.records() != null
            ? Remedy.GET
            : wanted.fused() != null ? Remedy.SEARCH : Remedy.SCAN);
    BatchDatabase batches =
        wanted.schema() == null
            ? batches(context)
            : batches(context).inSchema(SchemaKey.parse(wanted.schema()));
    // One handle for both: the schema may change between two lookups.
    BatchCollection collection = batches.collection(wanted.collection());
    Supplier<BatchSource> stored = open(collection, wanted);
    TableView view = view(context, collection, wanted);
    Supplier<BatchSource> shown =
        () -> new PermittedSource(new TableSource(stored.get(), view), batches.permit());
    int backlog = ScanStream.backlogBytes(limits.admission());
    ScanStream.send(() -> MeteredSource.open(shown, account, backlog), listener, streams, call);
  }

  @Override
  public Runnable acceptPut(
      CallContext context, FlightStream stream, StreamListener<PutResult> acknowledgements) {
    return () -> {
      RunningCalls.Call call = begin(context, FlightMethod.DO_PUT);
      finish(
          call,
          () -> {
            BatchDatabase batches = batches(context);
            try (ClientBatches sent = clientBatches(stream, context, call, batches.permit())) {
              return CurrentAttempt.call(
                  CallOrigin.attempt(context),
                  () -> {
                    writes.serve(batches, sent, acknowledgements);
                    return true;
                  });
            }
          });
    };
  }

  @Override
  public void doExchange(CallContext context, FlightStream reader, ServerStreamListener writer) {
    RunningCalls.Call call = begin(context, FlightMethod.DO_EXCHANGE);
    finish(
        call,
        () -> {
          BatchDatabase batches = batches(context);
          try (ClientBatches queries = clientBatches(reader, context, call, batches.permit())) {
            NearestRequest nearest = FlightCommand.parse(command(queries.descriptor())).nearest();
            if (nearest == null) {
              throw Invalid.argument("DoExchange with a scan; expected the key 'nearest'");
            }
            VectorCollection collection =
                reading(batches.records(nearest.collection()), nearest.read());
            ProtocolVersion version = CallOrigin.version(context);
            NearestStream.answer(collection, nearest, call, queries, writer, limits, version);
          }
          return true;
        });
  }

  @Override
  public void doAction(CallContext context, Action action, StreamListener<Result> listener) {
    answer(
        context,
        FlightMethod.DO_ACTION,
        () -> {
          listener.onNext(new Result(run(context, action.getType(), action.getBody())));
          listener.onCompleted();
        });
  }

  private byte[] run(CallContext context, String action, byte[] body) {
    BatchDatabase batches = batches(context, action);
    ProtocolVersion version = CallOrigin.version(context);
    if (action.equals(Actions.SEARCH)) {
      return SearchAction.run(batches, body, version, limits.allocator());
    }
    if (!action.equals(Actions.SEARCH_TABLE)) {
      FlightActions actions = new FlightActions(batches, version, limits.allocator(), access);
      return CurrentAttempt.call(CallOrigin.attempt(context), () -> actions.run(action, body));
    }
    return new TableSearchAction(
            batches,
            CallOrigin.readsStorage(context),
            version,
            () ->
                pacing.awaitTurn(
                    batches.permit(), body.length, BatchPacing.FIRST_WAIT, this::requireWanted),
            limits.allocator())
        .run(body);
  }

  private void requireWanted() {
    calls.requireNotStopping();
    RequestMeter.current().requireWanted();
  }

  @Override
  public void listActions(CallContext context, StreamListener<ActionType> listener) {
    answer(
        context,
        FlightMethod.LIST_ACTIONS,
        () -> {
          batches(context);
          FlightActions.types().forEach(listener::onNext);
          listener.onCompleted();
        });
  }

  private static TableView view(
      CallContext context, BatchCollection collection, DoGetRequest ticket) {
    CollectionSchema schema = collection.collection().schema();
    if (ticket.scan() != null) {
      return view(context, ticket.scan(), schema);
    }
    TableView view = CallOrigin.view(context, schema);
    return ticket.changes() == null ? view : view.ofChanges();
  }

  private static TableView view(
      CallContext context, FlightScanRequest scan, CollectionSchema schema) {
    return scan.aggregates() == null && scan.digests() == null
        ? CallOrigin.view(context, schema)
        : TableView.STORAGE;
  }

  private Supplier<BatchSource> open(BatchCollection batches, DoGetRequest ticket) {
    if (ticket.scan() != null) {
      return open(batches, ticket.scan());
    }
    if (ticket.records() != null) {
      return open(batches, ticket.records());
    }
    if (ticket.fused() != null) {
      return open(batches, ticket.fused());
    }
    if (ticket.changes() != null) {
      return open(batches, ticket.changes());
    }
    return open(batches, Objects.requireNonNull(ticket.page()));
  }

  private Supplier<BatchSource> open(BatchCollection batches, FlightPageRequest page) {
    VectorCollection collection = reading(batches.collection(), page.read());
    return () -> RecordSource.ofPage(collection, page.toRequest(), limits.allocator());
  }

  private Supplier<BatchSource> open(BatchCollection batches, ChangeScanRequest changes) {
    return () -> batches.scanChanges(changes.toRange(), changes.toSelection(), limits.allocator());
  }

  private Supplier<BatchSource> open(BatchCollection batches, FlightScanRequest scan) {
    BatchCollection collection = scanned(batches, scan);
    checkShard(scan, collection);
    Reduction reduction = Reduction.of(scan, collection.collection().schema()).orElse(null);
    if (reduction == null) {
      return () -> records(collection, scan, scan.toRequest());
    }
    ScanRequest input = reduction.input(scan.toRequest());
    return () -> reduction.apply(records(collection, scan, input), limits.allocator());
  }

  /** What a request finds in the shards of a scan, or the digests of that. */
  private BatchSource records(
      BatchCollection collection, FlightScanRequest scan, ScanRequest request) {
    Integer shard = scan.shard();

    int one = shard == null ? 0 : shard;
    // The one shard of one has every record.
    int planned = shard == null ? 1 : scan.shardsOr(collection.firstShards(), collection.shards());
    if (scan.digests() != null) {
      return collection.scanDigests(one, planned, request, scan.digests(), limits.allocator());
    }
    return planned < collection.shards()
        ? collection.scanSplit(one, planned, request, limits.allocator())
        : collection.scan(one, request, limits.allocator());
  }

  private Supplier<BatchSource> open(BatchCollection batches, RecordsRequest records) {
    VectorCollection collection = batches.collection();
    RecordBatches layout = RecordBatches.of(collection.schema(), records.projection());
    List<RecordId> ids = new IdCodec(collection.schema()).decode(records.ids());
    return () ->
        new RecordSource(
            layout,
            collection.get(ids, records.projection()).iterator(),
            () -> {},
            RecordSource.MAX_ROWS,
            limits.allocator());
  }

  private Supplier<BatchSource> open(BatchCollection batches, HybridCall call) {
    VectorCollection collection = reading(batches.collection(), call.read());
    FusedRequest request = call.search().toRequest(collection.schema());
    request.check(collection.schema());
    HybridBatches layout = HybridBatches.of(collection.schema(), request);
    return () -> new HybridSource(layout, collection.searchFused(request), limits.allocator());
  }

  private static VectorCollection reading(
      VectorCollection collection, @Nullable ReadOptionsJson read) {
    return read == null ? collection : collection.reading(read.toOptions());
  }

  private static BatchCollection scanned(BatchCollection whole, FlightScanRequest scan) {
    return scan.read() == null ? whole : whole.reading(scan.read().toOptions());
  }

  private static void checkShard(FlightScanRequest scan, BatchCollection collection) {
    Integer shard = scan.shard();
    int planned = scan.shardsOr(collection.firstShards(), collection.shards());
    if (collection.shards() % planned != 0) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE,
          "a scan of "
              + planned
              + " shards of collection '"
              + scan.collection()
              + "', which has "
              + collection.shards()
              + " on this node; plan it again");
    }
    if (shard != null && shard >= planned) {
      throw Invalid.argument(
          "shard "
              + shard
              + " of collection '"
              + scan.collection()
              + "'; expected 0.."
              + (planned - 1)
              + (planned < collection.shards() ? ", or 'shards': " + collection.shards() : ""));
    }
  }

  /** A collection that is damaged, or was dropped meanwhile, does not hide the others. */
  private Optional<FlightInfo> infoIfReadable(
      CallContext context, BatchDatabase batches, String collection) {
    try {
      return Optional.of(info(context, batches, FlightScanRequest.all(collection)));
    } catch (VicinalException e) {
      LOG.warn("ListFlights leaves out collection '{}': {}", collection, e.getMessage());
      return Optional.empty();
    }
  }

  /**
   * What can be known to be wrong with a scan is refused here, before anybody reads an endpoint.
   */
  private FlightInfo info(CallContext context, BatchDatabase batches, FlightScanRequest scan) {
    BatchCollection collection = scanned(batches.collection(scan.collection()), scan);
    checkShard(scan, collection);
    CollectionSchema fields = collection.collection().schema();
    scan.toRequest().filter().ifPresent(filter -> FilterBinding.bind(filter, fields));
    Integer shard = scan.shard();
    String name = collection.collection().name();
    int count = scan.shardsOr(collection.firstShards(), collection.shards());
    IntStream shards = shard == null ? IntStream.range(0, count) : IntStream.of(shard);
    List<FlightEndpoint> endpoints =
        shards
            .mapToObj(each -> scan.ofShard(name, each, count, collection.firstShards()))
            .map(part -> new Ticket(Json.write(DoGetRequest.of(part))))
            .map(ticket -> new FlightEndpoint(ticket, location.get()))
            .toList();
    CollectionStatistics statistics = collection.collection().statistics();
    return new FlightInfo(
        columns(context, scan, fields),
        FlightDescriptor.path(scan.collection()),
        endpoints,
        shard == null ? statistics.bytes() : UNKNOWN,
        shard == null ? statistics.records() : UNKNOWN);
  }

  private static Schema schema(CallContext context, BatchDatabase batches, FlightScanRequest scan) {
    CollectionSpec spec = batches.collection(scan.collection()).collection().spec();
    return columns(context, scan, spec.schema());
  }

  private static Schema columns(
      CallContext context, FlightScanRequest scan, CollectionSchema schema) {
    Schema stored =
        Reduction.of(scan, schema)
            .map(Reduction::columns)
            .orElseGet(() -> ArrowSchemas.records(schema, scan.projection()));
    return view(context, scan, schema).schema(stored);
  }

  private static FlightScanRequest scan(FlightDescriptor descriptor) {
    if (!descriptor.isCommand()) {
      return FlightScanRequest.all(path(descriptor));
    }
    FlightScanRequest scan = FlightCommand.parse(descriptor.getCommand()).scan();
    if (scan == null) {
      throw Invalid.argument("a descriptor of searches; expected the key 'scan'");
    }
    return scan;
  }

  private static String path(FlightDescriptor descriptor) {
    if (descriptor.isCommand() || descriptor.getPath().size() != 1) {
      throw Invalid.argument(
          "descriptor " + descriptor + "; expected a path with the collection's name alone");
    }
    return descriptor.getPath().get(0);
  }

  private static byte[] command(FlightDescriptor descriptor) {
    if (!descriptor.isCommand()) {
      throw Invalid.argument("DoExchange with a path; expected a command with the key 'nearest'");
    }
    return descriptor.getCommand();
  }

  private ClientBatches clientBatches(
      FlightStream stream, CallContext context, RunningCalls.Call call, CallPermit permit) {
    ClientBatches sent = new ClientBatches(stream, context, watch, permit, pacing);
    call.onStop(sent::stop);
    return sent;
  }

  /** The database as whoever calls may use it. */
  private BatchDatabase batches(CallContext context) {
    return batches(context, "");
  }

  private BatchDatabase batches(CallContext context, String action) {
    BatchDatabase allowed = access.open(CallOrigin.request(context, action));
    return CallOrigin.schema(context)
        .map(allowed::inSchema)
        .or(() -> CallOrigin.names(context).map(allowed::byNamesOf))
        .orElse(allowed);
  }

  private RunningCalls.Call begin(CallContext context, FlightMethod method) {
    CallMemory memory = CallMemory.current();
    memory.account().abandonWhen(Context.current()::isCancelled);
    memory.retain();
    try {
      return calls.begin(method.name(), CallOrigin.trace(context), memory::release);
    } catch (VicinalException e) {
      memory.release();
      throw FlightErrors.of(e);
    }
  }

  /** The meter for the work of the call that this thread has begun. */
  private static RequestMeter meter() {
    RequestMeter meter = CallMemory.current().account().meter();
    meter.take(CALL_BYTES);
    return meter;
  }

  private void answer(CallContext context, FlightMethod method, Runnable work) {
    finish(
        begin(context, method),
        () -> {
          work.run();
          return true;
        });
  }

  private <T> T answer(CallContext context, FlightMethod method, Supplier<T> work) {
    return finish(begin(context, method), work);
  }

  /** Does what a call asks for, and ends it. */
  private static <T> T finish(RunningCalls.Call call, Supplier<T> work) {
    try {
      T result = call.trace().call(() -> meter().call(work));
      call.end(FlightErrors.OK);
      return result;
    } catch (RuntimeException | Error e) {
      throw failed(call, e);
    }
  }

  private static FlightRuntimeException failed(RunningCalls.Call call, Throwable error) {
    FlightRuntimeException told = call.trace().call(() -> FlightErrors.of(error));
    call.end(FlightErrors.statusName(told));
    return told;
  }
}
