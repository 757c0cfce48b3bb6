package io.vicinal.flink.cdc;

import io.vicinal.flink.columns.VectorOptions;
import io.vicinal.flink.compat.FlinkRelease;
import io.vicinal.flink.table.VicinalTableFactory;
import io.vicinal.flink.table.VicinalTableOptions;
import java.time.ZoneId;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.flink.cdc.common.configuration.ConfigOption;
import org.apache.flink.cdc.common.configuration.ConfigOptions;
import org.apache.flink.cdc.common.factories.DataSinkFactory;
import org.apache.flink.cdc.common.factories.FactoryHelper;
import org.apache.flink.cdc.common.pipeline.PipelineOptions;
import org.apache.flink.cdc.common.pipeline.SchemaChangeBehavior;
import org.apache.flink.cdc.common.sink.DataSink;

/** Sinks with {@code type: vicinal} in a pipeline of Flink CDC, which finds this class. */
public final class VicinalDataSinkFactory implements DataSinkFactory {
  /** Called by the service loader. */
  public VicinalDataSinkFactory() {}

  @Override
  public String identifier() {
    return VicinalTableFactory.IDENTIFIER;
  }

  @Override
  public Set<ConfigOption<?>> requiredOptions() {
    return asText(List.of(VicinalTableOptions.URI.key()));
  }

  @Override
  public Set<ConfigOption<?>> optionalOptions() {
    return asText(Destination.OPTIONAL);
  }

  @Override
  public DataSink createDataSink(Context context) {
    FlinkRelease.running().requireMatchingJar();
    FactoryHelper.createFactoryHelper(this, context).validateExcept(VectorOptions.PREFIX);
    String zone = context.getPipelineConfiguration().get(PipelineOptions.PIPELINE_LOCAL_TIME_ZONE);
    boolean chosen = !zone.equals(PipelineOptions.PIPELINE_LOCAL_TIME_ZONE.defaultValue());
    Destination destination =
        Destination.of(
            context.getFactoryConfiguration().toMap(),
            chosen ? ZoneId.of(zone) : ZoneId.systemDefault());
    SchemaChangeBehavior behavior =
        context.getPipelineConfiguration().get(PipelineOptions.PIPELINE_SCHEMA_CHANGE_BEHAVIOR);
    new Truncation(destination).checkBehavior(behavior);
    return new VicinalDataSink(destination, behavior);
  }

  /** Flink CDC checks the keys. The values are read as those of a SQL table are. */
  private static Set<ConfigOption<?>> asText(List<String> keys) {
    return keys.stream()
        .map(key -> ConfigOptions.key(key).stringType().noDefaultValue())
        .collect(Collectors.toSet());
  }
}
