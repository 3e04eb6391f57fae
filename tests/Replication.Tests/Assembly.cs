using Gateway.Assertions;

// Most tests wait for a disk, a link or a lease, so several run at once, whatever the number of processors.
[assembly: Parallelizable(ParallelScope.Fixtures)]
[assembly: LevelOfParallelism(8)]
[assembly: HangLimit(HangLimitAttribute.Short)]
