/** Carries the memory meter and the trace of the request that a thread serves. */
@NullMarked
package io.vicinal.api.internal.request;

import org.jspecify.annotations.NullMarked;
