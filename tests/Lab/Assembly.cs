using System.Runtime.Versioning;
using Gateway.Assertions;

[assembly: SupportedOSPlatform("linux")]
[assembly: NonParallelizable]
[assembly: HangLimit(HangLimitAttribute.Long)]
