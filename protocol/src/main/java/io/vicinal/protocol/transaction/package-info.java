/** Defines the requests and responses of writers, staged batches and commits. */
@NullMarked
package io.vicinal.protocol.transaction;

import org.jspecify.annotations.NullMarked;
