using Gateway.Assertions;

[assembly: HangLimit(HangLimitAttribute.Short)]
