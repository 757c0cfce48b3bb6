package io.vicinal.api;

import java.util.Optional;

/**
 * Describes the index directory that an {@linkplain VectorDatabase#attachCollection attached}
 * collection serves, as one node sees it.
 *
 * @param location as in {@code s3://bucket/path}
 * @param version that the node serves, as Spark's {@code versionAsOf} takes it
 * @param failure why the node could not find or open the latest version at its last attempt
 */
public record Attachment(String location, long version, Optional<String> failure) {}
