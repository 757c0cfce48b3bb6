package io.vicinal.spark;

import com.google.common.collect.Streams;
import com.google.protobuf.Empty;
import com.google.protobuf.StringValue;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.internal.GrpcUtil;
import io.grpc.protobuf.lite.ProtoLiteUtils;
import io.grpc.stub.ClientCalls;
import java.net.URI;
import java.util.List;
import org.apache.spark.sql.api.java.UDF1;

/**
 * A function of some user's that asks a node for its actions with gRPC, Netty, protobuf and Guava
 * of its own. PySpark's tests run it with older releases of these than the connector has.
 */
public final class OlderGrpcCall implements UDF1<String, String> {
  private static final long serialVersionUID = 1L;

  @Override
  public String call(String node) {
    // The first field of Flight's ActionType is a string.
    MethodDescriptor<Empty, StringValue> listActions =
        MethodDescriptor.newBuilder(
                ProtoLiteUtils.marshaller(Empty.getDefaultInstance()),
                ProtoLiteUtils.marshaller(StringValue.getDefaultInstance()))
            .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
            .setFullMethodName("arrow.flight.protocol.FlightService/ListActions")
            .build();
    ManagedChannel channel =
        ManagedChannelBuilder.forTarget(URI.create(node).getAuthority()).usePlaintext().build();
    try {
      List<String> actions =
          Streams.stream(
                  ClientCalls.blockingServerStreamingCall(
                      channel, listActions, CallOptions.DEFAULT, Empty.getDefaultInstance()))
              .map(StringValue::getValue)
              .toList();
      return "gRPC " + GrpcUtil.getGrpcBuildVersion().getImplementationVersion() + ": " + actions;
    } finally {
      channel.shutdownNow();
    }
  }
}
