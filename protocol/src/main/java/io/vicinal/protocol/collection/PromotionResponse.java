package io.vicinal.protocol.collection;

/**
 * Describes the version of a lost cluster that a promotion has made a writable collection.
 *
 * @param createdAt the moment after which the lost cluster's writes are missing, in ISO 8601
 */
public record PromotionResponse(String collection, long version, String createdAt, long records) {}
