package io.vicinal.flink;

import io.vicinal.flink.connection.Batching;
import io.vicinal.flink.connection.Patience;
import io.vicinal.flink.connection.Target;
import java.io.Serializable;

/**
 * How a sink writes.
 *
 * @param target where to
 * @param batching what is sent together
 * @param patience how long a node may be away
 */
record SinkOptions(Target target, Batching batching, Patience patience) implements Serializable {}
