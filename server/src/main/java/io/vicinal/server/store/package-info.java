/** Opens the object store of a location: a mounted folder, S3, or an optional module's cloud. */
@NullMarked
package io.vicinal.server.store;

import org.jspecify.annotations.NullMarked;
