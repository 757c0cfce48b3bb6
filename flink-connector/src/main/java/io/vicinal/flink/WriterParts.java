package io.vicinal.flink;

import io.vicinal.api.CollectionSchema;
import io.vicinal.flink.documents.DocumentBuffer;
import java.util.function.Function;
import org.apache.arrow.memory.BufferAllocator;

/**
 * What a writer is made of.
 *
 * @param documents makes the buffer for a schema, once the writer has connected
 * @param allocator where its batches live; the writer closes it
 */
record WriterParts<IN>(
    SinkOptions options,
    MutationConverter<IN> converter,
    InvalidRecordHandler<IN> invalidRecords,
    Function<CollectionSchema, DocumentBuffer> documents,
    BufferAllocator allocator) {}
