package io.vicinal.server.rest;

import io.vicinal.api.ReadLevel;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.cluster.ClusterAdmin;
import io.vicinal.cluster.admission.Admission;
import io.vicinal.cluster.metadata.ApiKeys;
import io.vicinal.protocol.cluster.ClusterResponse;
import io.vicinal.server.access.Caller;
import io.vicinal.server.access.Gate;
import io.vicinal.server.backfill.Backfills;
import io.vicinal.server.model.ModelChanges;
import io.vicinal.server.text.DocumentModels;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * What the requests to a node are about. REST listens before any of it is there: each throws {@link
 * io.vicinal.api.ErrorCode#UNAVAILABLE} until then.
 *
 * @param gate who asks
 * @param database the collections, as somebody may use them
 * @param backups copies of their snapshots
 * @param keys the API keys
 * @param cluster how the nodes and their logs are doing
 * @param admin changes which nodes there are, and which have which shards
 * @param flightPort where Arrow Flight listens
 * @param admission to the memory for requests
 * @param models what embeds the texts of writes
 * @param schemas the schemas that the collection of a name has had
 * @param backfills what embeds stored texts
 * @param modelChanges what moves a collection to another model
 */
public record Served(
    Gate gate,
    Function<Caller, VectorDatabase> database,
    Supplier<BackupService> backups,
    Supplier<ApiKeys> keys,
    Function<ReadLevel, ClusterResponse> cluster,
    Supplier<ClusterAdmin> admin,
    IntSupplier flightPort,
    Admission admission,
    DocumentModels models,
    Function<String, Optional<SchemaHistory>> schemas,
    Supplier<Backfills> backfills,
    Supplier<ModelChanges> modelChanges) {}
