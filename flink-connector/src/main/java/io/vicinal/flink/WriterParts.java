package io.vicinal.flink;

import io.vicinal.api.CollectionSchema;
import io.vicinal.flink.documents.DocumentBuffer;
import io.vicinal.flink.documents.SourceEmbedder;
import java.util.function.Function;
import org.apache.arrow.memory.BufferAllocator;

/**
 * What a writer is made of.
 *
 * @param documents makes the buffer for a schema, once the writer has connected
 * @param sources embeds the batches; the writer closes it
 * @param allocator where its batches live; the writer closes it
 */
record WriterParts<IN>(
    SinkOptions options,
    MutationConverter<IN> converter,
    InvalidRecordHandler<IN> invalidRecords,
    Function<CollectionSchema, DocumentBuffer> documents,
    SourceEmbedder sources,
    BufferAllocator allocator) {}
