package io.vicinal.flink.cdc;

import java.util.OptionalLong;
import org.apache.flink.api.common.JobInfo;
import org.apache.flink.api.common.TaskInfo;
import org.apache.flink.api.common.operators.MailboxExecutor;
import org.apache.flink.api.common.operators.ProcessingTimeService;
import org.apache.flink.api.common.serialization.SerializationSchema;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import org.apache.flink.metrics.groups.SinkWriterMetricGroup;
import org.apache.flink.util.UserCodeClassLoader;

/** A subtask as the writers of one collection see it: with metrics of their own. */
record CollectionContext(WriterInitContext task, SinkWriterMetricGroup metricGroup)
    implements WriterInitContext {
  static CollectionContext of(WriterInitContext task, String collection) {
    return new CollectionContext(task, new CollectionMetrics(task.metricGroup(), collection));
  }

  @Override
  public UserCodeClassLoader getUserCodeClassLoader() {
    return task.getUserCodeClassLoader();
  }

  @Override
  public MailboxExecutor getMailboxExecutor() {
    return task.getMailboxExecutor();
  }

  @Override
  public ProcessingTimeService getProcessingTimeService() {
    return task.getProcessingTimeService();
  }

  @Override
  public SerializationSchema.InitializationContext asSerializationSchemaInitializationContext() {
    return task.asSerializationSchemaInitializationContext();
  }

  @Override
  public boolean isObjectReuseEnabled() {
    return task.isObjectReuseEnabled();
  }

  @Override
  public <IN> TypeSerializer<IN> createInputSerializer() {
    return task.createInputSerializer();
  }

  @Override
  public OptionalLong getRestoredCheckpointId() {
    return task.getRestoredCheckpointId();
  }

  @Override
  public JobInfo getJobInfo() {
    return task.getJobInfo();
  }

  @Override
  public TaskInfo getTaskInfo() {
    return task.getTaskInfo();
  }
}
