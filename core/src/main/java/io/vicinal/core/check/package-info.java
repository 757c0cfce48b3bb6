/**
 * Reads a data directory that nobody has open, says what is wrong with it, and changes nothing.
 *
 * <p>Where opening stops at the first damaged file, a check goes on and names every one. It
 * verifies:
 *
 * <ul>
 *   <li>the catalog, {@code node.json}, {@code log.json} and both key files: checksum, version and
 *       content;
 *   <li>manifests and snapshots: checksum and version, and that every listed segment and deletes
 *       file exists and matches;
 *   <li>segment and deletes files: length and CRC32C against the listing file; header, owner and
 *       footer;
 *   <li>rows and keys: the counts agree everywhere, no integer id is live twice, and each live row
 *       has its key. An unreadable deletes file skips only the checks of live rows;
 *   <li>graphs: no self, dangling or duplicate edges; levels and entry point; every live row is
 *       reachable;
 *   <li>postings: indices, values and bounds match the rows;
 *   <li>quantized vectors: about 1,000 rows per segment match a new quantization, up to rounding;
 *   <li>the write-ahead log: checksum, sequence and epoch of each record; after the manifest, also
 *       the content, and that there are no gaps.
 * </ul>
 *
 * <p>A lost snapshot file is a note if other shards have the file, or its segments are orphans.
 */
@NullMarked
package io.vicinal.core.check;

import org.jspecify.annotations.NullMarked;
