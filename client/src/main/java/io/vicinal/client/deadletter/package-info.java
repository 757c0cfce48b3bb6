/**
 * The log and the files in which every connector tells of what it has refused. Internal: each adds
 * only its file system.
 */
@NullMarked
package io.vicinal.client.deadletter;

import org.jspecify.annotations.NullMarked;
