/**
 * Reads files on an object store or another machine by range, through a cache on the local disk.
 */
@NullMarked
package io.vicinal.core.remote;

import org.jspecify.annotations.NullMarked;
